// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class ConfinedFilesTest {
    @TempDir private Path root;
    private Path inside = Path.of("");
    private ConfinedFiles files = new ConfinedFiles(List.of());

    @BeforeEach
    void write() throws IOException {
        inside = Files.createDirectories(root.resolve("inside"));
        Files.writeString(root.resolve("other"), "other");
        Files.writeString(inside.resolve("one"), "one");
        files = new ConfinedFiles(List.of(root.resolve("absent"), inside));
    }

    @Test
    void readsWhatLiesBelow() throws IOException {
        assertThat(files.read("one")).asString().isEqualTo("one");
        assertThat(files.read(inside.resolve("one").toString())).asString().isEqualTo("one");
        // As Kubernetes mounts secrets.
        Files.createDirectory(inside.resolve("..2026"));
        Files.writeString(inside.resolve("..2026/two"), "two");
        Files.createSymbolicLink(inside.resolve("..data"), Path.of("..2026"));
        Files.createSymbolicLink(inside.resolve("two"), Path.of("..data/two"));
        assertThat(files.read("two")).asString().isEqualTo("two");
    }

    @Test
    void refusesWhatLiesElsewhere() throws IOException {
        Files.createSymbolicLink(inside.resolve("link"), root.resolve("other"));
        Files.createSymbolicLink(inside.resolve("up"), root);
        String absent = root.resolve("nothing").toString();
        for (String name :
                List.of(
                        "../other",
                        "x/../one",
                        root.resolve("other").toString(),
                        absent,
                        "link",
                        "up/other")) {
            assertThatThrownBy(() -> files.read(name))
                    .as(name)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("lies outside of the allowed directories");
        }
        assertThatThrownBy(() -> files.read("none")).hasMessage("there is no file none");
        assertThatThrownBy(() -> files.read("")).hasMessageContaining("is not a regular file");
        assertThatThrownBy(() -> files.read("a\0b"))
                .hasMessageContaining("is not a valid file name");
    }
}
