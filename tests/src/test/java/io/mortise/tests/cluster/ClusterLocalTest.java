// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.process.SharedAotCache;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;

/** Follows what {@code mortise cluster local} prints, with kcat. */
@Tag("system")
@Tag("no-rerun")
@Tag("cluster")
class ClusterLocalTest {
    /** The five nodes need up to 45 s of CPU to start, and share the machine with other tests. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void thePrintedCommandsShowAFailover(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        SharedAotCache.ensure(BrokerProcess.distribution());
        Path launcher = BrokerProcess.distribution().resolve("bin/mortise");
        String environment =
                "JAVA_HOME='%s' MORTISE_JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1'"
                        .formatted(System.getProperty("java.home"));
        int firstPort = FreePorts.range(720);
        String command =
                "%s exec '%s' cluster local --brokers 1 --connectors 1 --dir '%s' --port %d"
                        .formatted(environment, launcher, folder, firstPort);
        try (var local =
                new ChildProcess(new ProcessBuilder("bash", "-c", command), null, TIMEOUT)) {
            Matcher active = local.await("Node (\\d) is active. Kill it: (kill -9 \\d+)");
            ChildProcess.run(local.await("echo hello .*").group());

            String pool = local.await("mortise (connector pool .*)").group(1);
            String showPool = "%s '%s' %s".formatted(environment, launcher, pool);
            assertThat(ChildProcess.run(showPool))
                    .filteredOn(it -> it.matches("\\d+ *"))
                    .hasSize(1);

            ChildProcess.run(
                    "%s '%s' plugin install protocol-nats --data '%s'"
                            .formatted(environment, launcher, folder.resolve("node0/data")));
            for (int node = 0; node < 4; node++) { // The members and the broker node.
                assertThat(awaitGreeting(firstPort + 7 + 20 * node)).startsWith("INFO ");
            }

            ChildProcess.run(active.group(2));
            String successor =
                    local.await("Node ([^%s]) is active".formatted(active.group(1))).group(1);

            assertThat(ChildProcess.run(local.await("kcat -C .*").group())).contains("hello");
            String status =
                    "%s '%s' cluster status --data '%s'"
                            .formatted(
                                    environment,
                                    launcher,
                                    folder.resolve("node" + successor + "/data"));
            assertThat(ChildProcess.run(status))
                    .anyMatch(line -> line.matches(successor + " .* active .*"));

            List<ProcessHandle> nodes = local.process().children().toList();
            local.process().toHandle().destroy();
            local.exitCode();
            assertThat(nodes).hasSizeGreaterThanOrEqualTo(4).noneMatch(ProcessHandle::isAlive);
        }
    }

    /** Returns the first line that a server sends, once it listens. */
    private static String awaitGreeting(int port) throws IOException {
        Await.until("port " + port + " to accept connections", () -> isListening(port));
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                    .readLine();
        }
    }

    private static boolean isListening(int port) {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
