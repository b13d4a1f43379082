// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.TestTools;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.tests.cluster.ClusterProcesses;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Starts this build on the data directories of three members that a release left when all were
 * killed. Two of them have acknowledged entries only in their Raft logs.
 *
 * <p>A member applies an entry within milliseconds, so a kill alone would leave few such entries.
 * The fixture therefore combines each passive node's final Raft log with an earlier copy of its
 * other files. That is the state of a node whose applier has stalled. The active node's directory
 * is unchanged.
 */
@Timeout(600)
@Tag("system")
@Tag("no-rerun")
class OlderClusterDataTest {
    private static final Path KEPT = Path.of("src", "test", "data", "cluster");
    private static final List<Integer> NODES = List.of(0, 1, 2);
    private static final String LAST_TOPIC = "last";
    private static final String LAST_VALUE = "acknowledged just before the kill";
    private static final String ELECTION_TIMEOUT = "electionTimeoutMillis: 3000";
    private static final Predicate<Path> RAFT_FILE =
            name -> name.startsWith("cluster/raft") || name.startsWith("cluster/term");

    @TempDir private Path directory;

    @BeforeAll
    static void tools() {
        TestTools.require("mosquitto_pub", "mosquitto_sub");
    }

    static List<String> releases() throws IOException {
        return FixtureFiles.zipsIn(KEPT);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void membersOfAReleaseServeAllThatTheyAcknowledged(String release) throws Exception {
        check(KEPT.resolve(release));
    }

    /** {@code -Dmortise.clusterFixture=FILE} keeps the fixture. */
    @Test
    @Tag("deep")
    void membersOfThisBuildServeAllThatTheyAcknowledged() throws Exception {
        Path zip = fill();
        check(zip);
        FixtureFiles.keep(zip, "mortise.clusterFixture");
    }

    @Test
    void aMemberWithUnappliedEntriesIsRecoveredWithThem() throws Exception {
        FixtureFiles.unzip(KEPT.resolve("0.6.0.zip"), directory);
        try (var cluster = new ClusterProcesses(directory, NODES.size(), OlderDataTest.CONFIG)) {
            int id = hasLastValue(cluster.node(0), RAFT_FILE.negate()) ? 1 : 0;

            cluster.node(id).launcher("cluster", "recover", "--force");

            cluster.reconfigure(id, "cluster:\n(  .*\n)*", "");
            assertThat(new KafkaClients(cluster.node(id).start()).committed(LAST_TOPIC))
                    .containsExactly(LAST_VALUE);
        }
    }

    @Test
    void aClusterThatLostADiskAtFeatureLevelOneIsRepaired() throws Exception {
        FixtureFiles.unzip(KEPT.resolve("0.6.0.zip"), directory);
        Files.move(directory.resolve("node-2/data"), directory.resolve("lost"));
        checkWithoutNodeZero();
    }

    @Test
    @Tag("deep")
    void aSingleNodeOfAnEarlierReleaseBecomesACluster() throws Exception {
        FixtureFiles.unzip(KEPT.resolveSibling("0.5.0.zip"), directory.resolve("node-0/data"));
        checkWithoutNodeZero();
    }

    private void checkWithoutNodeZero() throws Exception {
        try (var cluster =
                new ClusterProcesses(
                        directory,
                        NODES.size(),
                        OlderDataTest.NO_EXPIRY + OlderDataTest.CONFIG,
                        ELECTION_TIMEOUT)) {
            cluster.start().awaitVoters(2);
            cluster.stop(0); // After a kill of the active node, all messages count as redelivered.
            cluster.loseDisk(0);

            BrokerProcess active = ready(cluster, cluster.awaitActive());
            new KeptData(active).check();
            new KeptQueues(active).check();
            new KeptOrder(active).check();
        }
    }

    private void check(Path zip) throws Exception {
        Path later = directory.resolve("later");
        FixtureFiles.unzip(zip, later);
        try (var cluster =
                new ClusterProcesses(
                        later,
                        NODES.size(),
                        OlderDataTest.NO_EXPIRY + OlderDataTest.CONFIG,
                        ELECTION_TIMEOUT)) {
            try {
                check(cluster);
            } catch (Exception | AssertionError failed) {
                throw new AssertionError(failed + "\n" + cluster.logs(), failed);
            }
        }
    }

    private static void check(ClusterProcesses cluster) throws Exception {
        List<Integer> stalled =
                NODES.stream()
                        .filter(id -> !hasLastValue(cluster.node(id), RAFT_FILE.negate()))
                        .toList();
        assertThat(stalled).as("members with unapplied entries").hasSize(2);
        for (int id : stalled) {
            cluster.restart(id);
        }
        int first = cluster.awaitActive();
        BrokerProcess active = ready(cluster, first);
        // The third member may still run the oldest release that can take part.
        assertThat(replication(active).path("featureLevel").asInt())
                .isEqualTo(FeatureLevel.MINIMUM.number());
        assertThat(new KafkaClients(active).committed(LAST_TOPIC)).containsExactly(LAST_VALUE);
        new KeptData(active).check();
        new KeptQueues(active).check();
        for (KeptFeature feature : features(active)) {
            feature.check();
        }

        // Only the third member can win the next election, because the second misses an entry.
        int second = stalled.get(1 - stalled.indexOf(first));
        cluster.start().awaitInSync();
        cluster.kill(second);
        new AdminClient(active).createTopic("added");
        cluster.stop(first);
        cluster.restart(second);
        // The third may lead through the handover, but resigns if the second starts slowly.
        cluster.await(
                "the second member to follow a leader",
                () -> cluster.node(second).log().contains("Node " + second + " is passive; node"));
        int third = cluster.awaitActive();
        assertThat(third).isNotIn(stalled);
        active = ready(cluster, third);
        assertThat(new KafkaClients(active).committed(LAST_TOPIC)).containsExactly(LAST_VALUE);
        new KeptData(active).checkAgain();
        new KeptQueues(active).checkAgain();
        for (KeptFeature feature : features(active)) {
            feature.checkAgain();
        }
        for (int id : List.of(second, third)) {
            assertThat(cluster.node(id).command("storage", "check"))
                    .doesNotContainIgnoringCase("damaged");
        }
    }

    private static List<KeptFeature> features(BrokerProcess active) {
        return List.of(
                new KeptTransactions(active),
                new KeptOrder(active),
                new KeptBans(active),
                new KeptExclusiveSubscription(active),
                new KeptDelays(active));
    }

    private Path fill() throws Exception {
        Path copies = directory.resolve("copies");
        String config = OlderDataTest.CONFIG + OlderDataTest.QUICK_RETENTION;
        try (var cluster =
                new ClusterProcesses(
                        directory.resolve("first"), NODES.size(), config, ELECTION_TIMEOUT)) {
            int leader = cluster.start().awaitInSync();
            BrokerProcess active = ready(cluster, leader);
            new KeptData(active).fill();
            awaitCheckpoints(cluster, leader);
            new KeptQueues(active).fill();
            for (int id : NODES) {
                if (id != leader) {
                    cluster.suspend(id);
                    copy(cluster, id, RAFT_FILE.negate(), copies);
                    cluster.resume(id);
                }
            }

            fillUnapplied(active);
            cluster.await(
                    "the last record in every Raft log and in the active node's engine",
                    () ->
                            hasLastValue(active, RAFT_FILE.negate())
                                    && NODES.stream()
                                            .allMatch(
                                                    id ->
                                                            hasLastValue(
                                                                    cluster.node(id), RAFT_FILE)));
            cluster.killAll();
            for (int id : NODES) {
                copy(cluster, id, id == leader ? _ -> true : RAFT_FILE, copies);
            }
        }
        Path zip = directory.resolve("cluster.zip");
        FixtureFiles.zip(copies, zip);
        return zip;
    }

    private static void fillUnapplied(BrokerProcess active) throws Exception {
        List<KeptFeature> features = features(active);
        for (KeptFeature feature : features) {
            feature.fill();
        }
        new KeptData(active).fillMore();
        active.command("acl", "add", "--user", "*", "--resource", "transaction", "*");
        new AdminClient(active).createTopic(LAST_TOPIC);
        for (KeptFeature feature : features) {
            feature.fillMore();
        }
        try (var producer = new KafkaClients(active).producer(Map.of())) {
            producer.send(new ProducerRecord<>(LAST_TOPIC, LAST_VALUE)).get();
        }
    }

    /** Waits until every member's checkpoint covers the entries that are committed now. */
    private static void awaitCheckpoints(ClusterProcesses cluster, int leader)
            throws InterruptedException {
        long committed =
                replication(cluster.node(leader))
                        .path("members")
                        .path(leader)
                        .path("commitIndex")
                        .asLong();
        new AdminClient(cluster.node(leader)).createTopic("checkpointed");
        for (int id : NODES) {
            cluster.await(
                    "a checkpoint of node " + id,
                    () ->
                            replication(cluster.node(id)).path("checkpointIndex").asLong()
                                    >= committed);
        }
    }

    private static JsonNode replication(BrokerProcess node) {
        return new AdminClient(node).call("GET", "/cluster").path("replication");
    }

    private static BrokerProcess ready(ClusterProcesses cluster, int id)
            throws InterruptedException {
        cluster.await("node " + id + " to be ready", cluster.node(id)::ready);
        return cluster.node(id);
    }

    private static void copy(ClusterProcesses cluster, int id, Predicate<Path> wanted, Path copies)
            throws IOException {
        FixtureFiles.copy(cluster.node(id).data(), wanted, copies.resolve("node-" + id, "data"));
    }

    private static boolean hasLastValue(BrokerProcess node, Predicate<Path> searched) {
        try {
            return FixtureFiles.namesIn(node.data()).stream()
                    .filter(searched)
                    .anyMatch(name -> FixtureFiles.contains(node.data().resolve(name), LAST_VALUE));
        } catch (NoSuchFileException renamedMeanwhile) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
