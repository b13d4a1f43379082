// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

final class MainTest {
    @TempDir private Path folder;

    @Test
    void checksAConfigurationAndMakesNothing() throws IOException {
        Path conf = Files.createDirectory(folder.resolve("conf"));
        assertThat(check(conf)).as("the defaults").isZero();
        Path file = Files.writeString(conf.resolve("mortise.yaml"), "nodeId: 3\n");
        assertThat(check(conf)).isZero();
        Files.writeString(file, "nodeid: 3\n");
        assertThat(check(conf)).isEqualTo(1);
        Files.writeString(file, "listeners:\n  mqtt: {bind: [0.0.0.0]}\n");
        assertThat(check(conf)).as("anybody could come in").isEqualTo(1);
        Files.delete(file);
        Files.writeString(conf.resolve("users.yaml"), "users: 7\n");
        assertThat(check(conf)).isEqualTo(1);
        assertThat(folder).isDirectoryNotContaining(it -> !it.equals(conf));
    }

    @Test
    void relativePathsStartInTheFolderThatHoldsConf() throws IOException {
        Path conf = Files.createDirectory(folder.resolve("conf"));
        Files.writeString(
                conf.resolve("mortise.yaml"),
                "listeners: {mqtt: {tls: {certificate: conf/server.crt, key: conf/server.key}}}");
        assertThat(errorOfCheck(conf)).contains("no file " + folder.resolve("conf/server.crt"));

        Path renamed = Files.move(conf, folder.resolve("etc"));
        assertThat(errorOfCheck(renamed))
                .contains("no file " + Path.of("conf/server.crt").toAbsolutePath());
    }

    private String errorOfCheck(Path conf) {
        PrintStream before = System.err;
        var printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, UTF_8));
        try {
            assertThat(check(conf)).isEqualTo(1);
        } finally {
            System.setErr(before);
        }
        return printed.toString(UTF_8);
    }

    private int check(Path conf) {
        return Main.run(
                "check",
                "--conf",
                conf.toString(),
                "--data",
                folder.resolve("data").toString(),
                "--plugins",
                folder.resolve("plugins").toString());
    }
}
