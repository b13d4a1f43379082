// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.amqp.ForeignProgram;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.jtests.jms.admin.Admin;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Runs the Joram suite for JMS 1.1 unchanged. It needs a client for {@code javax.jms}, and so a
 * process of its own.
 */
@Tag("system")
class JoramTest extends Amqp10Fixture {
    @Test
    @Timeout(600)
    void allTestsPass(@TempDir Path folder) throws Exception {
        Files.writeString(
                folder.resolve("provider.properties"),
                "jms.provider.admin.class=" + JoramAdmin.class.getName());
        // Some tests wait this long for a message that must not arrive.
        Files.writeString(folder.resolve("test.properties"), "timeout=10000");
        String client = System.getProperty("mortise.root") + "/tests/target/javax-jms/*";
        List<String> command =
                new ArrayList<>(
                        List.of(
                                System.getProperty("java.home") + "/bin/java",
                                "-Xmx256m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                String.join(
                                        File.pathSeparator,
                                        ".",
                                        client,
                                        System.getProperty("java.class.path")),
                                "org.junit.runner.JUnitCore"));
        command.addAll(suiteClasses());

        try (var suite =
                new ForeignProgram(folder, "amqp://127.0.0.1:" + broker.port("amqp"), command)) {
            assertThat(suite.succeeds()).contains("OK (196 tests)");
        }
    }

    private static List<String> suiteClasses() throws Exception {
        try (var jar =
                new ZipFile(
                        new File(
                                Admin.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toURI()))) {
            return jar.stream()
                    .map(ZipEntry::getName)
                    .filter(it -> it.endsWith("Test.class"))
                    .map(it -> it.replace(".class", "").replace('/', '.'))
                    .sorted()
                    .toList();
        }
    }
}
