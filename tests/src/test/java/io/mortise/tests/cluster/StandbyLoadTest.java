// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ServerSocketFactory;

/** Prints a standby's lag, its effect on acknowledgements, and the time of a promotion. */
@Tag("deep")
class StandbyLoadTest {
    private static final int DELAY_MILLIS = 100;
    private static final int PAIRS = 7;
    private static final int SECONDS = 6;
    private static final int SESSIONS = 100_000;
    private static final int CONNECTING_THREADS = 50;

    @TempDir private Path folder;
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void close() throws IOException {
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
        timer.shutdownNow();
    }

    private ClusterProcesses prepare() throws Exception {
        var cluster = new ClusterProcesses(folder, 3);
        cluster.addStandby();
        for (int id = 0; id <= 3; id++) {
            cluster.node(id).under("env", "MORTISE_JAVA_OPTS=-Xmx1g");
        }
        return cluster;
    }

    @Test
    void aDistantStandbyFollowsASteadyLoad() throws Exception {
        try (var cluster = prepare()) {
            cluster.start().awaitVoters(3);
            cluster.killAll();
            separateSites(cluster);
            BrokerProcess active = cluster.node(cluster.start().awaitInSync());
            var lags = new DoubleSummaryStatistics();
            try (var producer =
                    new PacedProducer(
                            active.bootstrap(), Map.of("linger.ms", 0), "load", 1_024, 1_000)) {
                producer.during(5 * SECONDS);
                for (int pair = 0; pair < PAIRS; pair++) {
                    cluster.await("the standby", () -> lag(active) < 1);
                    producer.during(1);
                    double with = p99Millis(producer.during(SECONDS));
                    for (int sample = 0; sample < 10; sample++) {
                        lags.accept(lag(active));
                        TimeUnit.MILLISECONDS.sleep(130);
                    }
                    cluster.suspend(3);
                    producer.during(1);
                    double without = p99Millis(producer.during(SECONDS));
                    cluster.resume(3);
                    System.out.printf(
                            "p99 with a standby %.1f ms, without %.1f ms, ratio %.2f%n",
                            with, without, with / without);
                }
            }
            System.out.println("Lag in seconds: " + lags);
            assertThat(cluster.awaitVoters(3)).containsPattern("standby .* yes");
        }
    }

    @Test
    void aStandbyWithManySessionsIsPromoted() throws Exception {
        try (var cluster = prepare();
                var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            int port = cluster.node(cluster.start().awaitInSync()).mqttPort();
            List<Callable<Boolean>> tasks = new ArrayList<>();
            for (int thread = 0; thread < CONNECTING_THREADS; thread++) {
                int first = thread;
                tasks.add(() -> createSessions(port, first));
            }
            for (Future<Boolean> allNew : clients.invokeAll(tasks)) {
                assertThat(allNew.get()).isTrue();
            }
            long createdMillis = System.currentTimeMillis();
            cluster.await(
                    "the standby",
                    () -> standby(cluster.node(3)).path("completeMillis").asLong() > createdMillis);
            for (int id = 0; id < 3; id++) {
                cluster.kill(id);
            }
            cluster.node(3).command("cluster", "promote", "--dry-run");

            long startNanos = System.nanoTime();
            cluster.node(3).command("cluster", "promote", "--force");

            assertThat(connect(cluster.node(3).mqttPort(), SESSIONS - 1)).isTrue();
            System.out.printf(
                    "A session was resumed %.1f s after the command%n%s%n",
                    (System.nanoTime() - startNanos) / 1e9,
                    cluster.node(3).log().replaceFirst("(?s).*\n(?=.*promotion of this)", ""));
        }
    }

    private static boolean createSessions(int port, int first) throws IOException {
        boolean allNew = true;
        for (int number = first; number < SESSIONS; number += CONNECTING_THREADS) {
            allNew &= !connect(port, number);
        }
        return allNew;
    }

    /** Opens a stored session, subscribes, and returns true if the session was present. */
    private static boolean connect(int port, int number) throws IOException {
        try (var socket = new Socket(ClusterProcesses.HOST, port)) {
            socket.setSoLinger(true, 0);
            String packets =
                    "\020\022\0\4MQTT\4\0\0\0\0\6%06d".formatted(number)
                            + "\202\015\0\1\0\010c/%06d\1".formatted(number);
            socket.getOutputStream().write(packets.getBytes(ISO_8859_1));
            byte[] answers = socket.getInputStream().readNBytes(9);
            assertThat(answers).endsWith(0, 0x90, 3, 0, 1, 1);
            return answers[2] == 1;
        }
    }

    /** Makes the members reach the standby through delaying proxies, and likewise the reverse. */
    private void separateSites(ClusterProcesses cluster) throws IOException {
        String config =
                Files.readString(cluster.node(3).data().resolveSibling("conf/mortise.yaml"));
        for (Matcher peer = Pattern.compile("(\\d)@[0-9.]+:(\\d+)").matcher(config);
                peer.find(); ) {
            int port = FreePorts.range(2);
            for (int offset = 0; offset < 2; offset++) {
                int target = Integer.parseInt(peer.group(2)) + offset;
                proxies.add(
                        new TcpProxy(
                                ServerSocketFactory.getDefault(),
                                port + offset,
                                link -> link.connect(target).forward(this::delay, this::delay)));
            }
            String distant = peer.group(1) + "@" + ClusterProcesses.HOST + ":" + port;
            if (peer.group(1).equals("3")) {
                for (int id = 0; id < 3; id++) {
                    cluster.reconfigure(id, "peers: \\[", "$0" + distant + ", ");
                }
            } else {
                cluster.reconfigure(3, peer.group(), distant);
            }
        }
    }

    private void delay(byte[] bytes, int count, OutputStream to) {
        byte[] copy = Arrays.copyOf(bytes, count);
        var _ =
                timer.schedule(
                        () -> {
                            to.write(copy);
                            return null;
                        },
                        DELAY_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private static double lag(BrokerProcess node) {
        return standby(node).path("lagSeconds").asDouble(Double.POSITIVE_INFINITY);
    }

    private static JsonNode standby(BrokerProcess node) {
        try {
            return new ObjectMapper()
                    .readTree(node.command("cluster", "status", "--format", "json"))
                    .at("/standbys/0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double p99Millis(List<PacedProducer.Acknowledgement> acknowledgements) {
        long[] nanos =
                acknowledgements.stream().mapToLong(it -> it.latencyNanos()).sorted().toArray();
        return nanos[nanos.length * 99 / 100] / 1e6;
    }
}
