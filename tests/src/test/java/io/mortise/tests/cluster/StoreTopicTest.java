// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.PACKED;
import static io.mortise.tests.cluster.StoreCluster.bootstrap;
import static io.mortise.tests.cluster.StoreCluster.produce;
import static io.mortise.tests.cluster.StoreCluster.producer;
import static io.mortise.tests.cluster.StoreCluster.read;
import static io.mortise.tests.cluster.StoreCluster.send;
import static io.mortise.tests.cluster.StoreCluster.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Topics whose records broker nodes write to the object store. */
@Tag("system")
@Tag("no-rerun")
@Timeout(300)
class StoreTopicTest {
    @TempDir private static Path folder;
    private static StoreCluster cluster;
    private static EmbeddedBroker near;
    private static EmbeddedBroker far;

    @BeforeAll
    static void start() throws Exception {
        cluster = new StoreCluster(folder);
        near = cluster.startNode();
        far = cluster.startNode();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void checkBeforeAndAfterRewrite(String topic, List<String> values) {
        assertThat(cluster.packedBytes(topic)).isPositive();
        for (int i = 0; i < 2; i++) {
            assertThat(read(far, topic)).isEqualTo(values);
            assertThat(read(cluster.members.active(), topic)).isEqualTo(values);
            cluster.rewrite();
        }
        assertThat(cluster.packedBytes(topic)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"none, CreateTime", "zstd, LogAppendTime"})
    void batchesBypassTheMembersAndAreReadUnchanged(String codec, String timestamps)
            throws Exception {
        cluster.members.createTopic(
                codec,
                TieredBrokers.cold("write.path", "store", "message.timestamp.type", timestamps));
        List<String> values = new ArrayList<>(values(codec, 200));
        try (var producer = producer(near, Map.of("compression.type", codec))) {
            send(producer, codec, values);
            send(producer, codec, List.of("inline"));
            send(producer, codec, values("last", 1));
        }
        values.add("inline");
        values.addAll(values("last", 1));
        assertThat(TieredLog.of(cluster.members.partition(codec)).localBytes())
                .isLessThan(cluster.packedBytes(codec) / 10);
        assertThat(cluster.members.partition(codec).sizeInBytes()).isBetween(300_000L, 450_000L);
        var last = KafkaRead.all(bootstrap(far), codec).getLast();
        assertThat(last.timestampType().name).isEqualTo(timestamps);
        try (var admin = cluster.members.admin()) {
            var partition = new TopicPartition(codec, 0);
            for (OffsetSpec spec :
                    List.of(OffsetSpec.forTimestamp(last.timestamp()), OffsetSpec.maxTimestamp())) {
                assertThat(
                                admin.listOffsets(Map.of(partition, spec))
                                        .partitionResult(partition)
                                        .get()
                                        .offset())
                        .isEqualTo(201);
            }
        }
        checkBeforeAndAfterRewrite(codec, values);
    }

    @Test
    void abortedAndFencedTransactionsStayInvisible() throws Exception {
        cluster.members.createTopic("ledger", PACKED);
        try (var old = producer(near, Map.of("transactional.id", "till"));
                var next = producer(far, Map.of("transactional.id", "till"))) {
            old.initTransactions();
            old.beginTransaction();
            send(old, "ledger", values("aborted", 3));
            old.abortTransaction();
            old.beginTransaction();
            send(old, "ledger", values("open", 3));
            next.initTransactions();
            assertThatThrownBy(() -> send(old, "ledger", values("fenced", 1)))
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
            next.beginTransaction();
            send(next, "ledger", values("committed", 3));
            next.commitTransaction();
        }
        Await.until(
                "the marker", () -> cluster.members.partition("ledger").lastStableOffset() == 12);
        assertThat(cluster.packsWith("<fenced0>")).isNotEmpty();
        assertThat(cluster.members.read("ledger")).noneMatch(it -> it.contains("<fenced"));
        checkBeforeAndAfterRewrite("ledger", values("committed", 3));
    }

    @Test
    void messagesKeepTheirOrderAcrossPathsAndTopics() throws Exception {
        cluster.members.createTopic("left", PACKED);
        cluster.members.createTopic("right", PACKED);
        cluster.members.createTopic("plain", Map.of());
        new Device(far.port("mqtt"), "away", true).subscribe("+/device", 1).close();
        List<String> values = values("message", 600);
        var random = new Random(1);
        try (var live = new Device(far.port("mqtt"), "live", false).subscribe("+/device", 1);
                var writer = new Device(near.port("mqtt"), "writer", false)) {
            List<CompletableFuture<?>> answers = new ArrayList<>();
            for (String value : values) {
                String topic = List.of("left", "right", "plain").get(random.nextInt(3)) + "/device";
                answers.add(
                        switch (random.nextInt(100)) {
                            case 0 -> writer.retain(topic, 1, value);
                            case 1 -> writer.publish(topic, 2, value);
                            default -> writer.publish(topic, 1, value);
                        });
            }
            answers.forEach(CompletableFuture::join);
            assertThat(live.receiveUntil(values.getLast())).isEqualTo(values);
        }
        assertThat(cluster.packedBytes("left") + cluster.packedBytes("right"))
                .isGreaterThan(700_000);
        assertThat(cluster.packedBytes("plain")).isZero();
        assertThat(cluster.members.receive("away", values.size())).isEqualTo(values);
        cluster.rewrite();
    }

    @Test
    void messagesOfQos0PrecedeTheWillOfTheirClient() throws Exception {
        cluster.members.createTopic("readings", PACKED);
        cluster.members.createTopic("wills", Map.of());
        List<String> values = new ArrayList<>(values("reading", 20));
        try (var live = new Device(far.port("mqtt"), "watcher", false).subscribe("+/sensor", 0);
                var sensor = new Device(near.port("mqtt"), "sensor", false)) {
            values.forEach(it -> sensor.publish("readings/sensor", 0, it).join());
            sensor.leaveWithWill();
            values.add("sensor");
            assertThat(live.receiveUntil("sensor")).isEqualTo(values);
        }
        assertThat(cluster.packedBytes("readings")).isPositive();
    }

    @Test
    void compactionKeepsStubsAndTheTombstonesOfTheirKeys() throws Exception {
        cluster.members.createTopic("table", PACKED);
        List<String> values = produce(near, "table", values("row", 3));
        cluster.run(
                "topic config table --set cleanup.policy=compact --set delete.retention.ms=0 --set"
                        + " max.compaction.lag.ms=1 --set segment.ms=1");
        try (var producer = producer(near, Map.of())) {
            producer.send(new ProducerRecord<>("table", "k0", null)).get();
            producer.send(new ProducerRecord<>("table", "k9", "end")).get();
        }
        cluster.rewrite();
        Map<String, String> table = new TreeMap<>();
        KafkaRead.all(bootstrap(far), "table")
                .forEach(it -> table.compute(it.key(), (_, _) -> it.value()));
        assertThat(table.values()).containsExactly(values.get(1), values.get(2), "end");
    }

    @Test
    void wrongSettingsAreRefusedWithTheirRemedy() throws Exception {
        assertThat(cluster.run("topic create wrong --config write.path=store"))
                .contains("remote.storage.enable=true");
        assertThat(cluster.run("topic create wrong --config write.path=s3"))
                .contains("members", "store");
        cluster.members.createTopic("kept", PACKED);
        produce(near, "kept", values("kept", 1));
        for (String change :
                List.of(
                        "remote.log.copy.disable=true",
                        "remote.storage.enable=false",
                        "remote.storage.enable=false --set storage.engine=memory --set"
                                + " durability=MEMORY")) {
            assertThat(cluster.run("topic config kept --set " + change))
                    .contains("must keep uploading");
            cluster.run("topic config kept --set write.path=members");
        }
        checkBeforeAndAfterRewrite("kept", values("kept", 1));
        cluster.run("topic config kept --set remote.log.copy.disable=true");
        assertThat(cluster.members.partition("kept").topic().config("remote.log.copy.disable"))
                .isEqualTo("true");
    }
}
