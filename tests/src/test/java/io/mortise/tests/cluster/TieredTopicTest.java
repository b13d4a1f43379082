// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.TieredBrokers.awaitCold;
import static io.mortise.tests.cluster.TieredBrokers.cold;
import static io.mortise.tests.cluster.TieredBrokers.objectsWith;
import static io.mortise.tests.cluster.TieredBrokers.produceCold;
import static io.mortise.tests.cluster.TieredBrokers.run;
import static io.mortise.tests.cluster.TieredBrokers.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;

import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The life of tiered topics on a single node. */
@Tag("system")
@Tag("no-rerun")
class TieredTopicTest {
    @TempDir private Path folder;
    @TempDir private Path bucket;
    private EmbeddedCluster node;

    @BeforeEach
    void start() throws Exception {
        node = TieredBrokers.create(folder, bucket);
        node.startAlone(0);
        sync(node);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void restart() throws Exception {
        node.stop(0);
        node.startAlone(0);
        sync(node);
    }

    @Test
    void deletionAndRetentionSurviveARestartAndEmptyTheBucket() throws Exception {
        node.createTopic("t", cold());
        for (String value : List.of("value-a", "value-b", "value-c")) {
            produceCold(node, "t", value);
        }
        try (Admin admin = node.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        Path foreign = Files.writeString(bucket.resolve("logs/notes.txt"), "not the broker's");
        restart();
        assertThat(node.read("t")).containsExactly("1=value-b", "2=value-c");
        assertThat(objectsWith(bucket, "value-a")).isEmpty();

        run(node, "topic config t --config retention.bytes=10 --force");
        sync(node);
        assertThat(node.read("t")).containsExactly("2=value-c");
        run(node, "topic config t --config retention.ms=1 --force");
        sync(node);
        assertThat(objectsWith(bucket, "value-")).isEmpty();

        run(node, "topic config t --config retention.ms=-1");
        produceCold(node, "t", "value-d");
        run(node, "topic delete t");
        sync(node);
        assertThat(objectsWith(bucket.resolve("logs"), "")).containsExactly(foreign);
    }

    @Test
    void switchingOffNeedsConsentAndNoWaitingSession() throws Exception {
        assertThatThrownBy(
                        () ->
                                node.createTopic(
                                        "m",
                                        cold("storage.engine", "memory", "durability", "MEMORY")))
                .hasMessageContaining("cannot be tiered");
        node.createTopic("t", cold());
        var sleeper = node.mqtt("sleeper");
        sleeper.subscribeWith().topicFilter("t/#").qos(MqttQos.AT_LEAST_ONCE).send();
        sleeper.disconnect();
        produceCold(node, "t", "cold-value");
        run(node, "topic config t --config remote.log.copy.disable=true");
        node.produce("t", List.of("local"));
        sync(node);
        assertThat(node.partition("t").remoteEndOffset()).isEqualTo(1);
        assertThat(run(node, "plugin stop storage-tiered")).contains("needed by topic 't'");

        String off = "topic config t --config remote.storage.enable=false";
        assertThat(run(node, off)).contains("has records in the object store");
        off += " --config remote.log.delete.on.disable=true";
        assertThat(run(node, off)).contains("session 'sleeper'");
        run(node, "session delete sleeper");
        run(node, off);
        sync(node);
        restart();
        assertThat(node.read("t")).containsExactly("1=local");
        assertThat(objectsWith(bucket, "cold-value")).isEmpty();
    }

    @Test
    void aMissingObjectMakesReadersWaitAndADamagedOneIsRefused() throws Exception {
        node.createTopic("t", cold());
        produceCold(node, "t", "value-a");
        produceCold(node, "t", "value-b");
        Path first = objectsWith(bucket, "value-a").getFirst();
        Path away = Files.move(first, folder.resolve("away"));
        var read = CompletableFuture.supplyAsync(() -> node.read("t"), Thread::startVirtualThread);
        Await.until(
                "the alarm",
                () ->
                        run(node, "status")
                                .contains(
                                        first.getFileName() + " is missing [remote-unavailable]"));
        assertThat(run(node, "remote check")).contains("offsets 0 to 0 is missing");
        assertThat(read).isNotDone();
        Files.write(first, new byte[10]);
        Await.until(
                "the alarm for a partial copy",
                () -> run(node, "status").contains("is incomplete"));
        Files.move(away, first, StandardCopyOption.ATOMIC_MOVE);
        assertThat(read.get()).containsExactly("0=value-a", "1=value-b");

        assertThat(ClusterDiskTest.corrupt(bucket, "value-b")).isPositive();
        restart();
        assertThatThrownBy(() -> node.read("t")).hasMessageContaining("corrupt");
        assertThat(run(node, "status")).contains("[data-damaged]");
        assertThat(run(node, "remote check")).contains("fails its checksum at the offsets 1 to 1");
    }

    @Test
    void aLogThatHasLostItsUploadedTailContinuesAfterIt() throws Exception {
        node.createTopic("t", cold("durability", "OS", "local.retention.ms", "-1"));
        node.produce("t", List.of("a".repeat(600_000), "b".repeat(600_000)));
        sync(node);
        node.stop(0);
        Files.move(node.data(0).resolve("logs"), folder.resolve("lost"));
        node.startAlone(0);
        node.produce("t", List.of("c"));
        assertThat(node.read("t"))
                .map(it -> it.substring(0, 3))
                .containsExactly("0=a", "1=b", "2=c");
    }

    @Test
    void aBackupFileIsSelfContainedAndItsBrokerIsFenced() throws Exception {
        node.createTopic("t", cold());
        produceCold(node, "t", "value-a");
        run(node, "backup create " + folder.resolve("backup"));
        node.loseDisk(0);
        node.member(0).restore(folder.resolve("backup"));
        node.startAlone(0);

        assertThat(run(node, "remote sync")).contains("has claimed the store");
        assertThat(run(node, "remote sync --take-over")).contains("they would all be deleted");
        assertThat(node.partition("t").localStartOffset()).isZero();
        assertThat(node.read("t")).containsExactly("0=value-a");
    }

    @Test
    void aTopicInMemoryIgnoresTheDefault() throws Exception {
        node.configure(
                0, "topics: {defaults: {remote.storage.enable: true, local.retention.ms: 0}}");
        restart();
        node.createTopic("m", Map.of("storage.engine", "memory", "durability", "MEMORY"));
        node.produce("m", List.of("in-memory"));
        node.createTopic("t", Map.of());
        produceCold(node, "t", "on-disk");
        sync(node);
        assertThat(objectsWith(bucket, "in-memory")).isEmpty();
        assertThat(TieredLog.of(node.partition("m")).info().isTiered()).isFalse();
    }

    @Test
    void aLostObjectIsUploadedAgainBeforeItsLocalCopyGoes() throws Exception {
        node.createTopic("t", cold("local.retention.ms", "-1"));
        node.produce("t", List.of("x".repeat(600_000), "y".repeat(600_000)));
        sync(node);
        Files.delete(objectsWith(bucket, "xxxxxxxx").getFirst());
        run(node, "topic config t --set local.retention.ms=0");
        awaitCold(node, "t");
        assertThat(run(node, "remote check")).endsWith(" orphans\n");
        assertThat(node.read("t")).hasSize(2);
    }

    @Test
    void retentionDeletesAKeyThatSharesItsObjectWithNewerOnes() throws Exception {
        node.createTopic(
                "t",
                cold(
                        "local.retention.ms",
                        "-1",
                        "cleanup.policy",
                        "compact,delete",
                        "segment.ms",
                        "1"));
        try (var producer = node.producer(Map.of())) {
            producer.send(
                            new ProducerRecord<>(
                                    "t",
                                    0,
                                    System.currentTimeMillis() - TimeUnit.DAYS.toMillis(2),
                                    "a",
                                    "old"))
                    .get();
            producer.send(new ProducerRecord<>("t", "b", "new")).get();
        }
        run(node, "topic config t --set local.retention.ms=0");
        awaitCold(node, "t");
        run(node, "topic config t --set retention.ms=1d --force");
        sync(node);
        assertThat(node.read("t")).containsExactly("1=new");
    }

    @Test
    void aLocalRetentionAboveTheTotalOneGetsAWarning() {
        String warning = "local.retention.ms=2592000000, but retention.ms=604800000";
        assertThat(
                        run(
                                node,
                                "topic create t --config remote.storage.enable=true --config"
                                        + " local.retention.ms=30d"))
                .contains(warning, "is created");
        assertThat(run(node, "remote status")).contains(warning);
        assertThat(run(node, "topic config t --set retention.ms=30d")).doesNotContain("warning");
        assertThat(run(node, "remote status")).doesNotContain("warning");
    }

    @Test
    void tombstonesExpireLocallyUntilTheFirstUpload() throws Exception {
        node.createTopic(
                "t",
                cold(
                        "local.retention.ms",
                        "86400000",
                        "cleanup.policy",
                        "compact",
                        "max.compaction.lag.ms",
                        "1",
                        "delete.retention.ms",
                        "1"));
        try (var producer = node.producer(Map.of())) {
            producer.send(new ProducerRecord<>("t", "a", null)).get();
            producer.send(new ProducerRecord<>("t", "b", "cold")).get();
            Await.until("the end of the tombstone", () -> node.read("t").equals(List.of("1=cold")));
            run(node, "topic config t --set local.retention.ms=0");
            awaitCold(node, "t");

            run(node, "topic config t --set local.retention.ms=1d");
            producer.send(new ProducerRecord<>("t", "b", null)).get();
            for (int pass = 0; pass < 2; pass++) {
                producer.send(new ProducerRecord<>("t", "c", "old")).get();
                producer.send(new ProducerRecord<>("t", "c", "new")).get();
                Await.until("a compaction", () -> !node.read("t").toString().contains("=old"));
            }
        }
        assertThat(node.read("t")).containsExactly("1=cold", "2=null", "6=new");
    }

    @Test
    void localRetentionCountsAFutureTimestampFromItsUpload() throws Exception {
        node.createTopic(
                "t", cold("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)));
        try (var producer = node.producer(Map.of())) {
            producer.send(
                            new ProducerRecord<>(
                                    "t",
                                    0,
                                    System.currentTimeMillis() + TimeUnit.DAYS.toMillis(365),
                                    "a",
                                    "future"))
                    .get();
        }
        node.produce("t", List.of("x".repeat(600_000), "y".repeat(600_000)));
        sync(node);
        awaitCold(node, "t");
        assertThat(node.read("t")).hasSize(3);
    }

    @Test
    @Tag("deep")
    void aSlowConsumerOfALocalPartitionGetsItsColdOneToo() throws Exception {
        node.createTopic("t", cold());
        node.createTopic("hot", Map.of());
        produceCold(node, "t", "cold-value");
        node.produce("hot", Collections.nCopies(20, "x".repeat(20_000)));
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        node.bootstrap(),
                        "max.partition.fetch.bytes",
                        1,
                        "fetch.max.wait.ms",
                        10_000);
        List<String> topics = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("t", 0), new TopicPartition("hot", 0)));
            consumer.assignment().forEach(it -> consumer.seek(it, 0));
            // The client sends its next fetch before a poll returns, which would take the first
            // result.
            consumer.pause(List.of(new TopicPartition("t", 0)));
            consumer.poll(Duration.ofSeconds(60));
            consumer.resume(consumer.assignment());
            for (int polls = 0; polls < 5 && !topics.contains("t"); polls++) {
                consumer.poll(Duration.ofSeconds(60)).forEach(it -> topics.add(it.topic()));
                TimeUnit.SECONDS.sleep(6); // The time that the application takes.
            }
        }
        assertThat(topics).contains("t");
    }
}
