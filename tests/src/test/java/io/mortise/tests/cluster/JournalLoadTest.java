// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.PacedProducer.Acknowledgement;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.process.ProcessCpu;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prints the figures of journal groups for bench/RESULTS.md. The object store is a directory. */
@Tag("system")
@Tag("deep")
class JournalLoadTest {
    private static final int MB = 1 << 20;
    private static final int BATCH_BYTES = 16_000;
    private static final int RECORD_BYTES = 1_000;
    private static final int REQUESTS_PER_SECOND = 25;
    private static final int FEW_BATCHES = 4;
    private static final int MANY_BATCHES = 48;
    private static final int SECONDS = 15;
    private static final int PAIRS = 3;
    private static final int CYCLE_SECONDS = 30;

    /** The five requests that one producer keeps in flight cannot fill the links of two groups. */
    private static final int PRODUCERS = 4;

    private static final Map<String, Map<String, String>> TOPICS =
            Map.of("members", Map.of(), "journal", EmbeddedGroup.JOURNALED);
    private static final List<String> PATHS = List.of("members", "journal");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private String config(int cycleSeconds) throws IOException {
        return "logs: {retentionCheckSeconds: 2}\nremoteStorage: {store: directory, cycleSeconds: %d}\nplugins: {storage-directory: {path: '%s'}}\n"
                .formatted(cycleSeconds, Files.createDirectory(folder.resolve("bucket")));
    }

    private static AdminClient createTopics(ClusterProcesses cluster, int partitions)
            throws InterruptedException {
        var api = new AdminClient(cluster.node(cluster.awaitInSync()));
        TOPICS.forEach(
                (name, configs) ->
                        api.call(
                                "POST",
                                "/topics",
                                Map.of(
                                        "name",
                                        name,
                                        "partitions",
                                        partitions,
                                        "configs",
                                        configs)));
        return api;
    }

    @Test
    void costAndLatency() throws Exception {
        try (var cluster =
                new ClusterProcesses(folder, 3, config(600), "electionTimeoutMillis: 4000")) {
            BrokerProcess writer = cluster.node(cluster.addBrokerNode());
            List<Integer> group = cluster.addGroup(1);
            int leader = cluster.start().awaitGroups(1).getFirst().path("leader").asInt();
            AdminClient api = createTopics(cluster, 48);
            int active = cluster.awaitActive();
            Map<String, Integer> roles =
                    new TreeMap<>(
                            Map.of(
                                    "active",
                                    active,
                                    "passive",
                                    (active + 1) % 3,
                                    "broker",
                                    3,
                                    "leader",
                                    leader,
                                    "follower",
                                    group.stream()
                                            .filter(id -> id != leader)
                                            .findAny()
                                            .orElseThrow()));
            for (int pair = 0; pair <= PAIRS; pair++) {
                for (String path : PATHS) {
                    Cost low = measure(cluster, api, path, pair == 0 ? MANY_BATCHES : FEW_BATCHES);
                    Cost high = measure(cluster, api, path, MANY_BATCHES);
                    if (pair > 0) {
                        roles.forEach((role, id) -> print(path, role, id, low, high));
                    }
                }
            }
            for (int pair = 0; pair < PAIRS; pair++) {
                for (String path : PATHS) {
                    printLatency(writer, path);
                }
            }
        }
    }

    /** The MB that a run has stored, and what each process has spent. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Cost(double megabytes, long[] cpuMillis, long[] sentBytes) {}

    /**
     * All runs have the same rate of requests, and thus of rounds of replication, whose cost would
     * hide that of the bytes. A run ends when its records are uploaded, if their topic is tiered.
     */
    private static Cost measure(
            ClusterProcesses cluster, AdminClient api, String topic, int batchesPerRequest)
            throws Exception {
        long records = api.recordCount(topic);
        long[] cpu = cpuMillis(cluster);
        long[] sent = sentBytes(cluster, cpu.length);
        int port = cluster.ports(BrokerProcess::kafkaPort).getFirst();
        try (var load = PacedLoad.kafka(port, "load", topic, BATCH_BYTES, batchesPerRequest)) {
            load.run(REQUESTS_PER_SECOND, SECONDS);
            long expected = records + (long) load.sent() * batchesPerRequest;
            cluster.await("the last request", () -> api.recordCount(topic) == expected);
            cluster.await(
                    "the uploads",
                    () ->
                            api.call("POST", "/remote/sync").isObject()
                                    && api.call("GET", "/remote").path("packedBytes").asLong()
                                            == 0);
            return new Cost(
                    (double) (api.recordCount(topic) - records) * BATCH_BYTES / MB,
                    minus(cpuMillis(cluster), cpu),
                    minus(sentBytes(cluster, cpu.length), sent));
        }
    }

    /** Leaves out the JIT compilers, which are busy for longer than this test runs. */
    private static long[] cpuMillis(ClusterProcesses cluster) throws IOException {
        long[] millis = cluster.cpuMillis();
        for (int id = 0; id < millis.length; id++) {
            millis[id] -=
                    TimeUnit.NANOSECONDS.toMillis(ProcessCpu.compilerNanos(cluster.node(id).pid()));
        }
        return millis;
    }

    private static long[] minus(long[] after, long[] before) {
        return IntStream.range(0, after.length).mapToLong(i -> after[i] - before[i]).toArray();
    }

    private static long[] sentBytes(ClusterProcesses cluster, int nodes)
            throws IOException, InterruptedException {
        List<String> sockets = ChildProcess.run("ss -tinpOH");
        return IntStream.range(0, nodes)
                .mapToLong(
                        id ->
                                sockets.stream()
                                        .filter(
                                                it ->
                                                        it.contains(
                                                                "pid="
                                                                        + cluster.node(id).pid()
                                                                        + ","))
                                        .flatMap(
                                                it ->
                                                        Pattern.compile("bytes_acked:(\\d+)")
                                                                .matcher(it)
                                                                .results())
                                        .mapToLong(it -> Long.parseLong(it.group(1)))
                                        .sum())
                .toArray();
    }

    private static void print(String path, String role, int id, Cost low, Cost high) {
        double added = high.megabytes - low.megabytes;
        assertThat(added).isPositive();
        System.out.printf(
                "FIGURE %s, %s: %.2f ms and %.2f MB sent for an added MB; %.2f ms for each of %.0f"
                        + " MB%n",
                path,
                role,
                (high.cpuMillis[id] - low.cpuMillis[id]) / added,
                (high.sentBytes[id] - low.sentBytes[id]) / added / MB,
                high.cpuMillis[id] / high.megabytes,
                high.megabytes);
    }

    private static void printLatency(BrokerProcess writer, String path)
            throws InterruptedException {
        try (var producer =
                new PacedProducer(writer.bootstrap(), Map.of(), path, BATCH_BYTES, 50)) {
            producer.during(2);
            long[] nanos =
                    producer.during(5).stream()
                            .mapToLong(Acknowledgement::latencyNanos)
                            .sorted()
                            .toArray();
            System.out.printf(
                    "FIGURE %s: median %.1f ms, p99 %.1f ms%n",
                    path, nanos[nanos.length / 2] / 1e6, nanos[nanos.length * 99 / 100] / 1e6);
        }
    }

    @RepeatedTest(PAIRS)
    void limitedSendingAndAKill() throws Exception {
        int nodes = 5 + 2 * ClusterProcesses.GROUP_SIZE;

        try (var network = new ClusterNetwork(folder, nodes);
                var cluster =
                        ClusterProcesses.inNetwork(
                                folder,
                                network,
                                new FaultyDisks(folder, nodes),
                                2,
                                2,
                                0,
                                config(CYCLE_SECONDS))) {
            network.start();
            for (int id = 0; id < nodes; id++) {
                network.limitSending(id, 4L * MB);
                if (id < nodes - ClusterProcesses.GROUP_SIZE) {
                    cluster.restart(id);
                }
            }
            cluster.awaitGroups(1);
            createTopics(cluster, 12);
            MinioBucket.awaitReady(cluster);
            List<PacedProducer> producers =
                    Stream.generate(() -> flood(cluster)).limit(PRODUCERS).toList();
            try {
                printRate("one group", cluster, producers);
                printJoin(cluster);
                printRate("two groups", cluster, producers);
            } finally {
                producers.forEach(PacedProducer::close);
            }
            try (var producer =
                    new PacedProducer(
                            cluster.kafkaBootstrap(), Map.of(), "journal", BATCH_BYTES, 50)) {
                printPause(cluster, producer);
            }
        }
    }

    private static PacedProducer flood(ClusterProcesses cluster) {
        return new PacedProducer(
                cluster.kafkaBootstrap(), Map.of(), "journal", RECORD_BYTES, 1_500);
    }

    /** Measures two cycles, after one in which the rate settles. */
    private static void printRate(
            String name, ClusterProcesses cluster, List<PacedProducer> producers)
            throws InterruptedException {
        TimeUnit.SECONDS.sleep(CYCLE_SECONDS);
        int seconds = 2 * CYCLE_SECONDS;
        double before = fallbackBytes(cluster);
        long startNanos = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        int records = producers.stream().mapToInt(it -> it.since(startNanos).size()).sum();
        System.out.printf(
                "FIGURE %s: %.2f MB/s, of which %.2f through the members%n",
                name,
                (double) records * RECORD_BYTES / MB / seconds,
                (fallbackBytes(cluster) - before) / MB / seconds);
    }

    private static double fallbackBytes(ClusterProcesses cluster) {
        return cluster.brokerNodes().stream()
                .mapToDouble(
                        id ->
                                new AdminClient(cluster.node(id))
                                        .metric("mortise_append_bytes_total{path=\"fallback\"}"))
                .sum();
    }

    /** A group has its share once it has taken 40 % of the bytes of two seconds. */
    private static void printJoin(ClusterProcesses cluster) throws Exception {
        long startNanos = System.nanoTime();
        cluster.start();
        long[] last = writtenBytes(cluster);
        long readyNanos = System.nanoTime();
        long[] added;
        do {
            TimeUnit.SECONDS.sleep(2);
            long[] now = writtenBytes(cluster);
            added = minus(now, last);
            last = now;
        } while (added[1] <= 0.4 * (added[0] + added[1]));
        System.out.printf(
                "FIGURE a new group is ready after %.1f s, and has its share %.1f s later%n",
                (readyNanos - startNanos) / 1e9, (System.nanoTime() - readyNanos) / 1e9);
    }

    private static long[] writtenBytes(ClusterProcesses cluster) throws InterruptedException {
        return cluster.awaitGroups(2).stream()
                .mapToLong(it -> it.path("writtenBytes").asLong())
                .toArray();
    }

    private static void printPause(ClusterProcesses cluster, PacedProducer producer)
            throws Exception {
        int leader = cluster.awaitGroups(2).getFirst().path("leader").asInt();
        producer.during(2);
        long startNanos = System.nanoTime();
        cluster.kill(leader);
        producer.during(5);
        System.out.printf(
                "FIGURE the longest wait for an acknowledgement after a kill: %.0f ms%n",
                producer.since(startNanos).stream()
                                .mapToLong(Acknowledgement::latencyNanos)
                                .max()
                                .orElseThrow()
                        / 1e6);
    }
}
