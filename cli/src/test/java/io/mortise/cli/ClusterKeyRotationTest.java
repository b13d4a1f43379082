// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

class ClusterKeyRotationTest {
    @Test
    void aKeyThatIsCommentedOutDoesNotReturn(@TempDir Path folder) throws Exception {
        String old = ClusterKeyFile.generate();
        String current = ClusterKeyFile.generate();
        Path file =
                Files.writeString(folder.resolve("key"), old.replaceAll("(?m)^", "# ") + current);
        ClusterKeyRotation.advance(file);
        assertThat(Files.readString(file))
                .contains(current.substring(current.indexOf("-----BEGIN")))
                .doesNotContain("# -----");
    }
}
