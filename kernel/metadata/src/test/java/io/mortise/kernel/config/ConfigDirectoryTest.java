// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

final class ConfigDirectoryTest {
    private static final String YAML = "# größer\nnodeId: 7\n";

    /** Creates directories in /tmp, because the default parent is private on some systems. */
    static final class PublicParent implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
                throws IOException {
            return Files.createTempDirectory(Path.of("/tmp"), "conf");
        }
    }

    @TempDir(factory = PublicParent.class)
    private Path path;

    private int nodeId(String text, Charset charset) throws Exception {
        Files.write(path.resolve("mortise.yaml"), text.getBytes(charset));
        return new ConfigDirectory(path).config().nodeId();
    }

    @Test
    void readsFilesAsEditorsSaveThem() throws Exception {
        assertThat(nodeId(YAML, StandardCharsets.UTF_8)).isEqualTo(7);
        assertThat(nodeId("\uFEFF" + YAML, StandardCharsets.UTF_8)).isEqualTo(7);
        assertThat(nodeId(YAML.replace("\n", "\r\n"), StandardCharsets.UTF_8)).isEqualTo(7);
        assertThat(nodeId("\uFEFF" + YAML, StandardCharsets.UTF_16LE)).isEqualTo(7);
        assertThat(nodeId("\uFEFF" + YAML, StandardCharsets.UTF_16BE)).isEqualTo(7);
        assertThatThrownBy(() -> nodeId("nodeId: 7\n" + YAML, StandardCharsets.ISO_8859_1))
                .isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("mortise.yaml: it is not UTF-8 text: save it as UTF-8");
    }

    @Test
    void takesTheDefaultsWhereThereIsNoFile() throws Exception {
        assertThat(new ConfigDirectory(path).config().nodeId()).isZero();
        assertThat(new ConfigDirectory(path).users()).isNull();
    }

    @Test
    void refusesFilesThatItWouldNotRead() throws Exception {
        Files.writeString(path.resolve("mortise.yml"), YAML);
        assertThatThrownBy(() -> new ConfigDirectory(path).config())
                .hasMessage(path + "/mortise.yml is not read: rename it to mortise.yaml");
        Files.createDirectory(path.resolve("users.yaml"));
        assertThatThrownBy(() -> new ConfigDirectory(path).users())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(path + "/users.yaml")
                .hasMessageNotContaining("Exception");
    }

    @Test
    void refusesSecretsThatEveryUserCanRead() throws Exception {
        Path users =
                Files.writeString(path.resolve("users.yaml"), "users: [{name: a, password: b}]");
        var conf = new ConfigDirectory(path, Map.of("B", "b"));
        chmod(users, "rw-r--r--");
        chmod(path, "rwx------");
        assertThat(conf.users()).as("in a private folder").isNotNull();

        chmod(path, "rwxr-xr-x");
        assertThatThrownBy(conf::users).hasMessageContaining("chmod o-rwx " + users);

        chmod(users, "rw-r-----");
        assertThat(conf.users()).isNotNull();

        Files.writeString(users, "users: [{name: a, password: '${env:B}'}]");
        chmod(users, "rw-r--r--");
        assertThat(conf.users()).as("with only references").isNotNull();
    }

    private static void chmod(Path file, String mode) throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }
}
