// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.tests.smoke.FailingFiles;
import io.mortise.tests.smoke.LogLines;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Full, failing and lost disks of single members. */
@Tag("system")
@Tag("no-rerun")
class ClusterDiskTest {
    private static final long PLENTY = 1L << 40;

    private final List<AtomicBoolean> failing =
            EmbeddedCluster.NODES.stream().map(_ -> new AtomicBoolean()).toList();
    private final List<AtomicLong> usableBytes =
            EmbeddedCluster.NODES.stream().map(_ -> new AtomicLong(PLENTY)).toList();
    private EmbeddedCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster =
                new EmbeddedCluster(
                                folder,
                                "",
                                (id, builder) -> builder.aroundLogs((_, files) -> disk(id, files)))
                        .withStableLeader()
                        .start();
        cluster.createTopic("data", Map.of());
        cluster.produce("data", List.of("first"));
    }

    private FileLayer disk(int id, FileLayer files) {
        return new ForwardingFileLayer(new FailingFiles(files, failing.get(id))) {
            @Override
            public long usableBytes() {
                return usableBytes.get(id).get();
            }
        };
    }

    /** Returns the message with which the active node refuses records, or null. */
    private @Nullable String fullDisk() {
        return ((TransactionalPartition) cluster.partition("data")).fullDisk();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aFullFollowerMakesTheLeaderRefuseUntilItHasSpaceOrIsDown() throws Exception {
        int follower = cluster.passive();
        usableBytes.get(follower).set(100 << 20);
        Await.until("the leader knows", () -> fullDisk() != null);

        assertThat(fullDisk()).contains("disk of node " + follower);
        assertThat(cluster.command(cluster.awaitActive(), "cluster status"))
                .contains("new messages are refused, because on node " + follower);
        try (var producer = cluster.producer(Map.of("retries", 0, "enable.idempotence", false))) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("data", "refused")).get())
                    .hasCauseInstanceOf(KafkaStorageException.class);
        }
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(
                            Map.of(new TopicPartition("data", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }

        usableBytes.get(follower).set(PLENTY);
        cluster.produce("data", List.of("with space"));

        usableBytes.get(follower).set(0);
        Await.until("the leader knows", () -> fullDisk() != null);
        cluster.stop(follower);
        cluster.produce("data", List.of("without the node"));
        assertThat(cluster.read("data")).containsExactly("1=with space", "2=without the node");
    }

    @Test
    void aLeaderWithAFailingDiskStepsDownAndReturnsWithAllRecords() throws Exception {
        int broken = cluster.awaitActive();
        failing.get(broken).set(true);
        cluster.produce("data", List.of("second"));
        cluster.awaitActive(id -> id != broken);
        cluster.produce("data", List.of("third"));

        failing.get(broken).set(false);
        cluster.elect(broken, () -> cluster.awaitActive(id -> id == broken));

        assertThat(cluster.read("data")).containsExactly("0=first", "1=second", "2=third");
    }

    @Test
    void aMemberCopiesLostLogsAndMetadata() throws Exception {
        int damaged = cluster.passive();
        Path data = cluster.data(damaged);
        Await.until("a checkpoint with the record", () -> hasCheckpointed(damaged));
        cluster.stop(damaged);

        Files.move(data.resolve("logs"), data.resolveSibling("lost-logs"));
        Files.move(data.resolve("metadata"), data.resolveSibling("lost-metadata"));
        cluster.start(damaged);
        cluster.elect(damaged, () -> cluster.awaitActive(id -> id == damaged));
        assertThat(cluster.awaitActive()).isEqualTo(damaged);
        assertThat(cluster.read("data")).containsExactly("0=first");
    }

    @Test
    void membersWhoseVotesAFullDiskEmptiedElectALeaderAgain() throws Exception {
        int epoch = cluster.partition("data").leaderEpoch();
        cluster.close();
        for (int id : List.of(1, 2)) {
            try (Stream<Path> files = Files.walk(cluster.data(id).resolve("cluster/raft"))) {
                List<Path> records =
                        files.filter(it -> it.getFileName().toString().startsWith("raft-meta"))
                                .toList();
                assertThat(records).hasSize(2);
                for (Path record : records) {
                    Files.write(record, new byte[0]);
                }
            }
        }

        cluster.start().awaitInSync();

        cluster.produce("data", List.of("second"));
        assertThat(cluster.read("data")).containsExactly("0=first", "1=second");
        assertThat(cluster.partition("data").leaderEpoch()).isGreaterThan(epoch + 1000);
    }

    @Test
    void damageOnTheActiveNodeResetsNoSessionAndIsRepaired() throws Exception {
        int damaged = cluster.awaitActive();
        Mqtt5BlockingClient sleeper = cluster.mqtt("sleeper");
        sleeper.subscribeWith()
                .topicFilter("news/damaged-subscription")
                .qos(MqttQos.AT_LEAST_ONCE)
                .send();
        sleeper.subscribeWith().topicFilter("news/other").qos(MqttQos.AT_LEAST_ONCE).send();
        sleeper.disconnect();
        cluster.awaitInSync();
        cluster.stop(damaged);
        assertThat(corrupt(cluster.data(damaged).resolve("logs/segment"), "damaged-subscription"))
                .isPositive();
        cluster.start(damaged);

        try (var log = new LogLines("io.mortise.kernel.role.MemberSupervisor")) {
            cluster.elect(
                    damaged,
                    () ->
                            log.await(
                                    "another node may have an intact copy of topic"
                                            + " '__mortise_sessions'"));
            cluster.awaitActive(id -> id != damaged);
            log.await("because it repairs topic '__mortise_sessions'");
        }

        Await.until(
                "the repair",
                () ->
                        !cluster.command(cluster.awaitActive(), "cluster status")
                                .contains("warning"));
        cluster.elect(damaged, () -> cluster.awaitActive(id -> id == damaged));
        Mqtt5BlockingClient publisher = cluster.mqtt("publisher");
        publisher
                .publishWith()
                .topic("news/damaged-subscription")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("kept".getBytes(UTF_8))
                .send();
        publisher.disconnect();
        assertThat(cluster.receive("sleeper", 1)).containsExactly("kept");
        assertThat(cluster.awaitActive()).isEqualTo(damaged);
    }

    @Test
    @Tag("deep")
    void aMemberCopiesTheOlderPartOfAMovedTopicThatItHasLost() throws Exception {
        cluster.createTopic("moved", Map.of("storage.engine", "rocksdb"));
        cluster.produce("moved", List.of("in the old engine"));
        int damaged = cluster.passive();
        Await.until(
                "the record on disk", () -> isStored(damaged, "logs/rocksdb", "in the old engine"));
        var topics = cluster.active().broker().topics();
        topics.alterConfig(
                        cluster.partition("moved").logId().topicId(),
                        Map.of("storage.engine", "segment"))
                .toCompletableFuture()
                .get();
        cluster.produce("moved", List.of("in the new engine"));
        Await.until("the move", () -> isStored(damaged, "logs/segment", "in the new engine"));
        cluster.stop(damaged);
        Path data = cluster.data(damaged);
        Files.move(data.resolve("logs/rocksdb"), data.resolveSibling("lost-rocksdb"));

        cluster.start(damaged);
        cluster.elect(damaged, () -> cluster.awaitActive(id -> id == damaged));

        assertThat(cluster.read("moved"))
                .containsExactly("0=in the old engine", "1=in the new engine");
        assertThat(cluster.awaitActive()).isEqualTo(damaged);
    }

    @Test
    @Tag("deep")
    void aMemberThatHasLostItsOldestExtentDoesNotServeUntilItIsRepaired() throws Exception {
        cluster.createTopic("long", Map.of("segment.bytes", "1048576"));
        cluster.produce("long", List.of("the oldest record" + "x".repeat(900_000)));
        cluster.produce("long", Collections.nCopies(12, "x".repeat(900_000)));
        cluster.produce("long", List.of("the newest record"));
        int damaged = cluster.passive();
        Await.until(
                "the records on disk",
                () -> isStored(damaged, "logs/segment", "the newest record"));
        cluster.stop(damaged);
        try (Stream<Path> files =
                Files.walk(cluster.data(damaged).resolve("logs/segment/extents"))) {
            List<Path> oldest = files.filter(it -> contains(it, "the oldest record")).toList();
            assertThat(oldest).hasSize(1);
            Files.delete(oldest.getFirst());
        }

        try (var log = new LogLines("io.mortise.kernel.role.MemberSupervisor")) {
            cluster.start(damaged);
            log.await("because it repairs topic 'long'");
        }
        Await.until(
                "the repair",
                () ->
                        !cluster.command(cluster.awaitActive(), "cluster status")
                                .contains("warning"));
        cluster.elect(damaged, () -> cluster.awaitActive(id -> id == damaged));

        assertThat(cluster.read("long")).hasSize(14).first().asString().startsWith("0=the oldest");
        assertThat(cluster.awaitActive()).isEqualTo(damaged);
    }

    @Test
    void aCheckOfAPassiveNodeFindsItsDamageAndStartsTheRepair() throws Exception {
        int damaged = damageTheSecondRecord();

        assertThat(cluster.command(damaged, "storage check"))
                .contains("data")
                .doesNotContain("no damage");

        Await.until(
                "the repair",
                () -> cluster.command(damaged, "storage check").contains("no damage"));
        cluster.elect(damaged, () -> cluster.awaitActive(id -> id == damaged));
        assertThat(cluster.read("data"))
                .containsExactly("0=first", "1=to be damaged", "2=the last record");
        assertThat(cluster.awaitActive()).isEqualTo(damaged);
    }

    @Test
    void aLeaderThatFindsDamageLetsNoReaderSkipIt() throws Exception {
        int damaged = damageTheSecondRecord();
        cluster.elect(damaged, () -> cluster.awaitActive(id -> id == damaged));
        var refused = new CompletableFuture<@Nullable Refusal>();

        cluster.partition("data")
                .read(
                        1,
                        1,
                        Visibility.COMMITTED,
                        Runnable::run,
                        (_, refusal) -> refused.complete(refusal));

        assertThat(refused.get(60, TimeUnit.SECONDS))
                .extracting(Refusal::reason)
                .isEqualTo(Reason.NOT_LEADER);
        cluster.awaitActive(id -> id != damaged);
        assertThat(cluster.read("data"))
                .containsExactly("0=first", "1=to be damaged", "2=the last record");
    }

    /** Writes two more records, damages one on a passive node, and returns the node's id. */
    private int damageTheSecondRecord() throws Exception {
        String text = "to be damaged";
        cluster.produce("data", List.of(text));
        cluster.produce("data", List.of("the last record"));
        int damaged = cluster.passive();
        Await.until(
                "the records on disk", () -> isStored(damaged, "logs/segment", "the last record"));
        cluster.stop(damaged);
        assertThat(corrupt(cluster.data(damaged).resolve("logs/segment"), text)).isPositive();
        cluster.start(damaged);
        cluster.awaitInSync();
        return damaged;
    }

    private boolean isStored(int id, String folder, String text) {
        try (Stream<Path> files = Files.walk(cluster.data(id).resolve(folder))) {
            return files.anyMatch(it -> contains(it, text));
        } catch (IOException | UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.isRegularFile(file) && Files.readString(file, ISO_8859_1).contains(text);
        } catch (IOException deletedMeanwhile) {
            return false;
        }
    }

    /** Changes every copy of a text in the files below a folder, and returns their number. */
    static int corrupt(Path folder, String text) throws IOException {
        int changed = 0;
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String contents = Files.readString(file, ISO_8859_1);
                if (contents.contains(text)) {
                    Files.writeString(
                            file,
                            contents.replace(text, text.toUpperCase(Locale.ROOT)),
                            ISO_8859_1);
                    changed++;
                }
            }
        }
        return changed;
    }

    private boolean hasCheckpointed(int id) {
        UUID topic = cluster.partition("data").logId().topicId().uuid();
        try {
            String hex =
                    HexFormat.of()
                            .formatHex(
                                    Files.readAllBytes(
                                            cluster.data(id).resolve("cluster/checkpoint")));
            return hex.contains(topic.toString().replace("-", ""));
        } catch (IOException notYet) {
            return false;
        }
    }
}
