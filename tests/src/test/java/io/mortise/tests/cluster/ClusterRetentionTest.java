// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The disks of all three nodes stay bounded, and what was deleted stays deleted after a failover.
 */
@Tag("system")
@Tag("no-rerun")
class ClusterRetentionTest {
    private static final String CONFIG =
            """
            logs: {retentionCheckSeconds: 1, compactionCheckSeconds: 1}
            topics: {defaults: {segment.bytes: 1048576}}
            """;
    private static final int MEGABYTE = 1 << 20;

    private static EmbeddedCluster cluster;

    @RegisterExtension
    static final SharedFixture FIXTURE =
            new SharedFixture(ClusterRetentionTest::start, ClusterRetentionTest::stop);

    private static void start(Path folder) throws Exception {
        cluster = new EmbeddedCluster(folder, CONFIG).start();
    }

    private static void stop() {
        cluster.close();
    }

    private static void produceMegabytes(String topic, int count) throws Exception {
        cluster.produce(topic, Collections.nCopies(4 * count, "x".repeat(MEGABYTE / 4)));
    }

    private static long raftBytes(int node) {
        return cluster.bytes(node, "cluster/raft");
    }

    /** Waits until the extents take less than a limit on every node. */
    private static void awaitSmallerThan(long bytes) {
        cluster.awaitInSync();
        for (int node : EmbeddedCluster.NODES) {
            Await.until(
                    "node " + node + " has freed its disk",
                    () -> {
                        long used = cluster.bytes(node, "logs/segment/extents");
                        return used > 0 && used < bytes;
                    });
        }
    }

    @AfterEach
    void deleteTopics() {
        var topics = cluster.active().broker().topics();
        topics.all(TenantId.DEFAULT).stream()
                .filter(it -> !it.internal())
                .forEach(it -> topics.delete(it.id()).toCompletableFuture().join());
    }

    @Test
    void raftLogIsKeptForAStoppedNodeAndPurgedAfterItsReturn() throws Exception {
        cluster.createTopic("bulk", Map.of("retention.bytes", Integer.toString(4 * MEGABYTE)));
        int away = cluster.passive();
        cluster.stop(away);
        produceMegabytes("bulk", 80);
        Await.until("retention", () -> cluster.partition("bulk").logStartOffset() > 200);
        assertThat(raftBytes(cluster.awaitActive())).isGreaterThan(80 * MEGABYTE);

        cluster.start(away);
        for (int node : EmbeddedCluster.NODES) {
            Await.until(
                    "node " + node + " has purged its Raft log",
                    () -> raftBytes(node) < 20 * MEGABYTE);
        }
        awaitSmallerThan(16 * MEGABYTE);
        long start = cluster.partition("bulk").logStartOffset();

        cluster.close();
        cluster.start(); // from the checkpoints, because the first entries are gone
        assertThat(cluster.partition("bulk").logStartOffset()).isGreaterThanOrEqualTo(start);
        assertThat(KafkaRead.all(cluster.bootstrap(), "bulk").getLast().offset()).isEqualTo(319);
    }

    @Test
    void followersKeepWhatAHoldOnTheLeaderProtects() throws Exception {
        cluster.createTopic("held", Map.of("retention.bytes", "1"));
        cluster.createTopic("marker", Map.of("retention.bytes", "1"));
        try (var _ =
                cluster.partition("held")
                        .hold(
                                0,
                                RetentionHold.Policy.PIN,
                                (_, _, _) -> CompletableFuture.completedFuture(null))) {
            produceMegabytes("held", 12);
            for (int pass = 0; pass < 3; pass++) {
                long end = cluster.partition("marker").logEndOffset();
                produceMegabytes("marker", 2);
                Await.until(
                        "a pass of retention",
                        () -> cluster.partition("marker").logStartOffset() > end);
            }

            for (int node : EmbeddedCluster.NODES) {
                Await.until(
                        "all records on node " + node,
                        () -> cluster.bytes(node, "logs/segment/extents") > 12 * MEGABYTE);
            }
        }
        awaitSmallerThan(8 * MEGABYTE);
    }

    @Test
    void everyReplicaFreesExpiredRecordsOfTheActiveSegment() throws Exception {
        cluster.createTopic(
                "slow",
                Map.of(
                        "segment.bytes", Integer.toString(64 * MEGABYTE),
                        "segment.ms", "1000",
                        "retention.ms", "3600000"));
        long expired = System.currentTimeMillis() - Duration.ofHours(2).toMillis();
        try (var producer = cluster.producer(Map.of());
                var _ =
                        cluster.partition("slow")
                                .hold(
                                        0,
                                        RetentionHold.Policy.PIN,
                                        (_, _, _) -> CompletableFuture.completedFuture(null))) {
            String value = "x".repeat(MEGABYTE / 4);
            for (int i = 0; i < 48; i++) {
                producer.send(new ProducerRecord<>("slow", 0, expired, null, value)).get();
            }
            producer.send(new ProducerRecord<>("slow", "recent")).get();
            for (int node : EmbeddedCluster.NODES) {
                Await.until(
                        "all records on node " + node,
                        () -> cluster.bytes(node, "logs/segment/extents") > 11 * MEGABYTE);
            }
        }
        awaitSmallerThan(8 * MEGABYTE);
        cluster.produce("slow", List.of("next"));

        cluster.failOver();

        assertThat(cluster.read("slow")).containsExactly("48=recent", "49=next");
    }

    @Test
    void deletedRecordsStayDeleted() throws Exception {
        cluster.createTopic("erased", Map.of());
        cluster.produce("erased", List.of("a", "b", "c"));
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("erased", 0),
                                    RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }

        cluster.failOver();

        assertThat(cluster.read("erased")).containsExactly("2=c");
    }

    @Test
    void everyReplicaCompacts() throws Exception {
        cluster.createTopic(
                "table",
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "max.compaction.lag.ms",
                        "1000"));
        try (var producer = cluster.producer(Map.of())) {
            for (int i = 0; i < 100; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        "table", "key" + i % 2, i + "x".repeat(MEGABYTE / 4)))
                        .get();
            }
            producer.send(new ProducerRecord<>("table", "key0", null)).get();
        }
        awaitSmallerThan(8 * MEGABYTE);

        cluster.failOver();

        Map<String, Long> latest = new HashMap<>();
        KafkaRead.each(
                cluster.bootstrap(),
                "table",
                record ->
                        latest.compute(
                                record.key(),
                                (_, _) -> record.value() == null ? null : record.offset()));
        assertThat(latest).isEqualTo(Map.of("key1", 99L));
    }

    @Test
    void everyReplicaFreesAcknowledgedMessagesAndKeepsThoseThatAQueueNeeds() throws Exception {
        try (Connection connection = cluster.amqp()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.exchangeDeclare("work", "direct", true);
            for (String queue : List.of("slow", "fast")) {
                channel.queueDeclare(queue, true, false, false, null);
                channel.queueBind(queue, "work", queue);
            }
            for (int i = 0; i < 100; i++) {
                if (i % 40 == 0) {
                    channel.basicPublish("work", "slow", null, new byte[] {(byte) i});
                }
                channel.basicPublish("work", "fast", null, new byte[MEGABYTE / 4]);
                channel.waitForConfirmsOrDie(60_000);
                assertThat(channel.basicGet("fast", true)).isNotNull();
            }
        }
        awaitSmallerThan(8 * MEGABYTE);

        cluster.failOver();

        try (Connection connection = cluster.amqp()) {
            Channel channel = connection.createChannel();
            assertThat(channel.messageCount("fast")).isZero();
            for (int i = 0; i < 100; i += 40) {
                assertThat(channel.basicGet("slow", true).getBody()).containsExactly(i);
            }
        }
    }
}
