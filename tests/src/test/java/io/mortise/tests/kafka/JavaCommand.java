// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command for a small JVM that starts quickly. */
final class JavaCommand {
    private JavaCommand() {}

    /**
     * @param words options of the JVM, the main class, its arguments
     */
    static List<String> of(String classPath, String... words) {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-Xmx400m", "-cp", classPath));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of(words));
        return command;
    }
}
