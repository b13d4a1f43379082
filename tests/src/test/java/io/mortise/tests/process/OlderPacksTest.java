// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.ClusterProcesses;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Starts this build on what a release left of three members, a journal group and an object store
 * when all nodes were killed. The records exist only in packs: those of the topic {@code store} in
 * the object store, and those of {@code journal} in the group.
 */
@Timeout(600)
@Tag("system")
@Tag("no-rerun")
class OlderPacksTest {
    private static final Path KEPT = Path.of("src", "test", "data", "packs");
    private static final int MEMBERS = 3;
    private static final List<String> PATHS = List.of("store", "journal");
    private static final int RECORDS = 5;
    private static final String STORE = "object-store";

    /**
     * The file with the address of the group's last node. Members refuse a group whose addresses
     * have all changed, so the later run keeps this one, without starting that node.
     */
    private static final String LAST_PEER = "last-peer";

    /** A loopback address on which no other test listens. */
    private static final String LAST_HOST = "127.0.8.3";

    private static final int ABSENT_MEMBER = 2;

    @TempDir private Path directory;

    static List<String> releases() throws IOException {
        return FixtureFiles.zipsIn(KEPT);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void thePacksOfAReleaseAreReadAndRewritten(String release) throws Exception {
        check(KEPT.resolve(release));
    }

    /** {@code -Dmortise.packsFixture=FILE} keeps the fixture. */
    @Test
    @Tag("deep")
    void packsOfThisBuildAreReadAndRewritten() throws Exception {
        Path zip = fill();
        check(zip);
        FixtureFiles.keep(zip, "mortise.packsFixture");
    }

    private void check(Path zip) throws Exception {
        Path later = directory.resolve("later");
        FixtureFiles.unzip(zip, later);
        assertThat(filesWith(later, "store"))
                .isNotEmpty()
                .allMatch(it -> it.startsWith(STORE + "/packs/"));
        assertThat(filesWith(later, "journal"))
                .isNotEmpty()
                .allMatch(it -> it.matches("node-[345]/.*"));

        try (var cluster = cluster(later)) {
            List<Integer> group = cluster.addGroup(1);
            String lastPeer = Files.readString(later.resolve(LAST_PEER));
            for (int id = 0; id < group.getLast(); id++) {
                cluster.reconfigure(id, group.getLast() + "@[0-9.:]+", lastPeer);
                if (id != ABSENT_MEMBER) {
                    cluster.restart(id);
                }
            }
            BrokerProcess active = cluster.node(cluster.awaitActive());
            cluster.await("the active node to be ready", active::ready);
            checkRecords(active);

            cluster.restart(ABSENT_MEMBER);
            cluster.awaitInSync();
            assertThat(active.command("remote", "sync")).contains("is up to date");
            for (String topic : PATHS) {
                assertThat(filesWith(later.resolve(STORE), topic))
                        .anyMatch(it -> !it.startsWith("packs/"));
            }
            checkRecords(active);
        }
    }

    private static void checkRecords(BrokerProcess active) {
        for (String topic : PATHS) {
            assertThat(new KafkaClients(active).committed(topic)).isEqualTo(values(topic));
        }
    }

    private Path fill() throws Exception {
        Path first = directory.resolve("first");
        Path copies = directory.resolve("copies");
        Files.createDirectories(first.resolve(STORE));
        try (var cluster = cluster(first)) {
            List<Integer> group = cluster.addGroup(1);
            int last = group.getLast();
            for (int id : group) {
                cluster.reconfigure(id, last + "@127.0.0.1", last + "@" + LAST_HOST);
            }
            BrokerProcess node = cluster.node(cluster.addBrokerNode());
            cluster.start().awaitGroups(1);
            BrokerProcess active = cluster.node(cluster.awaitActive());
            cluster.await(
                    "the broker node's store",
                    () ->
                            new AdminClient(active)
                                    .call("GET", "/cluster")
                                    .at("/replication/brokers/0/remote")
                                    .asText()
                                    .equals("ready"));
            for (String topic : PATHS) {
                write(node, topic);
            }
            cluster.awaitGroups(1);
            cluster.killAll();

            for (int id = 0; id <= last; id++) {
                FixtureFiles.copy(
                        cluster.node(id).data(), _ -> true, copies.resolve("node-" + id, "data"));
            }
            FixtureFiles.copy(first.resolve(STORE), _ -> true, copies.resolve(STORE));
            String config =
                    Files.readString(cluster.node(last).data().resolveSibling("conf/mortise.yaml"));
            Files.writeString(
                    copies.resolve(LAST_PEER),
                    Pattern.compile(last + "@[0-9.:]+")
                            .matcher(config)
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group());
        }
        Path zip = directory.resolve("packs.zip");
        FixtureFiles.zip(copies, zip);
        return zip;
    }

    /** Creates a topic whose name is its write path, and writes one pack for each record. */
    private static void write(BrokerProcess node, String topic) throws Exception {
        node.command(
                "topic",
                "create",
                topic,
                "--partitions=1",
                "--config=retention.ms=-1",
                "--config=remote.storage.enable=true",
                "--config=write.path=" + topic);
        try (var producer = new KafkaClients(node).producer(Map.of())) {
            for (String value : values(topic)) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    /** Returns values that are large enough for a stub. */
    private static List<String> values(String topic) {
        return IntStream.range(0, RECORDS)
                .mapToObj(i -> marker(topic) + i + " " + "x".repeat(2_000))
                .toList();
    }

    private static String marker(String topic) {
        return "a record of " + topic + ": ";
    }

    private static List<String> filesWith(Path folder, String topic) throws IOException {
        return FixtureFiles.namesIn(folder).stream()
                .filter(name -> FixtureFiles.contains(folder.resolve(name), marker(topic)))
                .map(Path::toString)
                .toList();
    }

    private static ClusterProcesses cluster(Path folder) throws IOException {
        String config =
                """
                plugins: {storage-directory: {path: '%s'}}
                remoteStorage: {store: directory, flushMillis: 20, cycleSeconds: 3600}
                """
                        .formatted(folder.resolve(STORE));
        return new ClusterProcesses(folder, MEMBERS, config, "electionTimeoutMillis: 3000");
    }
}
