// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stands in for a container of Mortise's image. It runs the built distribution with a directory as
 * its root, a loopback address in place of 0.0.0.0, and a hosts file in place of DNS. It isolates
 * nothing.
 */
final class LoopbackContainer {
    /** Derived from a reserved port, so that each test JVM has its own addresses. */
    private static final int SUBNET = FreePorts.next();

    private static int lastHost;

    private final Path root;
    private final String address = nextAddress();
    private final Map<String, String> environment = new HashMap<>();

    LoopbackContainer(Path root) throws IOException {
        this.root = Files.createDirectories(root);
        setVariable("MORTISE_CONF", "/etc/mortise");
        setVariable("MORTISE_DATA", "/var/lib/mortise");
        // By default it binds 127.0.0.1, which the containers share.
        setVariable("MORTISE_LISTENERS__AMQP_PROMETHEUS__BIND", "[0.0.0.0]");
        environment.put("PATH", Shipped.home().resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("MORTISE_AOT", "off");
        environment.put(
                "JAVA_TOOL_OPTIONS",
                "-Xmx512m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + path("/hosts"));
        setHosts(Map.of());
    }

    private static synchronized String nextAddress() {
        assertThat(++lastHost).as("containers of this JVM").isLessThan(255);
        return "127.%d.%d.%d".formatted(SUBNET / 256, SUBNET % 256, lastHost);
    }

    String address() {
        return address;
    }

    void setVariable(String name, String value) {
        environment.put(name, translate(value));
    }

    /** Replaces the addresses, by name, that the container's JVMs can resolve. */
    void setHosts(Map<String, String> addresses) throws IOException {
        var text = new StringBuilder("127.0.0.1 localhost\n");
        addresses.forEach((name, ip) -> text.append(ip).append(' ').append(name).append('\n'));
        Files.move(
                Files.writeString(path("/hosts.new"), text),
                path("/hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    void mount(String target, Path volume) throws IOException {
        Files.createSymbolicLink(path(target), Files.createDirectories(volume));
    }

    void writeConfig(String file, String text) throws IOException {
        Files.writeString(path(file), translate(text));
    }

    /** Returns where an absolute path of the container is, and creates its parent. */
    Path path(String inside) throws IOException {
        Path path = root.resolve(inside.substring(1));
        Files.createDirectories(path.getParent());
        return path;
    }

    /** Starts a command, whose output goes to a new file in the container's root. */
    ChildProcess start(List<String> command) throws IOException {
        var builder = new ProcessBuilder("env").directory(root.toFile());
        command.forEach(word -> builder.command().add(translate(word)));
        builder.environment().clear();
        builder.environment().putAll(environment);
        return new ChildProcess(
                builder, Files.createTempFile(root, "output", ".log"), Duration.ofMinutes(6));
    }

    /** Runs a command line that must succeed, and returns its output. */
    String exec(String line) throws IOException, InterruptedException {
        try (ChildProcess shell = start(List.of("bash", "-c", line))) {
            return shell.succeeds();
        }
    }

    /** Returns true if a GET over plain HTTP is answered with 200. */
    boolean answers(int port, String path, int timeoutSeconds) {
        try {
            var http =
                    (HttpURLConnection)
                            URI.create("http://" + address + ":" + port + path)
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            http.setConnectTimeout(timeoutSeconds * 1000);
            http.setReadTimeout(timeoutSeconds * 1000);
            try {
                return http.getResponseCode() == 200;
            } finally {
                http.disconnect();
            }
        } catch (IOException _) {
            return false;
        }
    }

    private String translate(String text) {
        return text.replace("/etc/mortise", root + "/etc/mortise")
                .replace("/var/lib/mortise", root + "/var/lib/mortise")
                .replace("0.0.0.0", address);
    }
}
