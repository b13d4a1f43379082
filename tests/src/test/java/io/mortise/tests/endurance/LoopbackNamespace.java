// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs part of a test in a network namespace with only loopback, which no cloud SDK can leave. */
final class LoopbackNamespace {
    private LoopbackNamespace() {}

    /** Runs a class in a new JVM, with {@code directory} as its argument, and expects success. */
    static void run(Class<?> main, Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "--map-root-user"));
        command.addAll(
                List.of("sh", "-c", "PATH=$PATH:/usr/sbin ip link set lo up && exec \"$@\"", "sh"));
        command.addAll(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx256m"));
        command.addAll(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + System.getProperty("user.home")));
        System.getProperties().stringPropertyNames().stream()
                .filter(it -> it.startsWith("mortise."))
                .forEach(it -> command.add("-D" + it + "=" + System.getProperty(it)));
        command.add(
                "-Djava.util.logging.config.file="
                        + System.getProperty("mortise.root")
                        + "/.ci/test-logging.properties");
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(main.getName(), directory.toString()));
        Path output = directory.resolve("output");
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("NO_GCE_CHECK", "true");
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().put("CBOR_ENABLED", "false"); // moto reads only JSON for Kinesis
        Process isolated = builder.redirectOutput(output.toFile()).start();
        try {
            int exitCode = isolated.waitFor();
            assertThat(exitCode).as(Files.readString(output)).isZero();
        } finally {
            isolated.descendants().forEach(ProcessHandle::destroyForcibly);
            isolated.destroyForcibly();
        }
    }

    static void assertInside() throws SocketException {
        for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
            assertThat(link.isLoopback() || !link.isUp()).as("%s is down", link).isTrue();
        }
    }
}
