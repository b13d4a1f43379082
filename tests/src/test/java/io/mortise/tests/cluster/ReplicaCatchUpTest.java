// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A node returns after the others have purged the entries that it lacks. */
@Tag("system")
@Tag("no-rerun")
class ReplicaCatchUpTest {
    private static final String CONFIG =
            """
            logs: {retentionCheckSeconds: 1, compactionCheckSeconds: 1}
            topics: {defaults: {segment.bytes: 1048576}}
            """;
    private static final int MEGABYTE = 1 << 20;
    private static final int BULK_RECORDS = 160;
    private static final String PADDING = "x".repeat(MEGABYTE / 4);

    private EmbeddedCluster cluster;

    @BeforeEach
    void configure(@TempDir Path folder) throws Exception {
        cluster =
                new EmbeddedCluster(folder, CONFIG)
                        .with("maxRaftLogBytes: 16MB")
                        .with("copyBytesPerSecond: 5MB");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aReturnedNodeLeadsWithEverythingThatChangedMeanwhile() throws Exception {
        cluster.withKey().start();
        cluster.createTopic(
                "table",
                Map.of(
                        "cleanup.policy", "compact",
                        "min.cleanable.dirty.ratio", "0.01",
                        "max.compaction.lag.ms", "100",
                        "delete.retention.ms", "100"));
        cluster.createTopic("dropped", Map.of());
        cluster.createTopic("orders", Map.of());
        put("deleted", "old");
        put("kept", "old");
        cluster.produce("dropped", List.of(PADDING));
        cluster.produce("orders", List.of("before"));
        int away = stopAPassiveNode();

        put("deleted", null);
        put("kept", "new");
        try (var producer = cluster.producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "committed"));
            producer.commitTransaction();
        }
        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of("dropped")).all().get();
        }
        subscribeAndPublish();
        Await.until("the tombstone is gone", () -> table().equals(List.of("kept=new")));
        outlastTheRaftLog();

        cluster.start(away);
        awaitCopying(away);
        Mqtt5BlockingClient relayed = cluster.mqtt(away, "through-the-copying-node");
        relayed.disconnect();
        cluster.elect(away, () -> cluster.awaitActive(id -> id == away));

        assertThat(cluster.awaitActive()).isEqualTo(away);
        assertThat(table()).containsExactly("kept=new");
        assertThat(committed("orders")).containsExactly("before", "committed");
        assertThat(cluster.receive("sleeper", 1)).containsExactly("while away");
        assertThat(cluster.command(away, "topic list")).contains("bulk").doesNotContain("dropped");
        assertHasTheBulk();
    }

    @Test
    @Tag("deep")
    void aCopySurvivesARestartAndTheLossOfItsSource() throws Exception {
        cluster.start();
        int away = stopAPassiveNode();
        outlastTheRaftLog();
        cluster.start(away);
        awaitCopying(away);
        assertThat(cluster.command(away, "cluster status --wait 0"))
                .contains("not all nodes are in sync");
        cluster.stop(away);

        cluster.start(away);
        int source = awaitCopying(away);
        cluster.stop(source);

        // The third node has no majority until it has supplied the copy.
        cluster.produce("bulk", List.of("with two nodes"));
        cluster.start(source);
        cluster.elect(away, () -> cluster.awaitActive(id -> id == away));
        assertHasTheBulk("with two nodes");
    }

    @Test
    @Tag("deep")
    void aCopyFirstDeletesWhatTheClusterHasDeleted() throws Exception {
        cluster.start();
        cluster.createTopic("old", Map.of());
        cluster.produce("old", Collections.nCopies(2 * BULK_RECORDS, PADDING));
        cluster.awaitCheckpoint(cluster.passive(), "old");
        int away = stopAPassiveNode();
        long before = cluster.bytes(away, "logs/segment/extents");
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("old", 0),
                                    RecordsToDelete.beforeOffset(2 * BULK_RECORDS)))
                    .all()
                    .get();
        }
        outlastTheRaftLog();

        cluster.start(away);
        awaitCopying(away);

        assertThat(cluster.bytes(away, "logs/segment/extents")).isLessThan(before);
    }

    private int stopAPassiveNode() {
        cluster.awaitInSync();
        int away = cluster.passive();
        cluster.stop(away);
        return away;
    }

    /**
     * Writes more than twice the limit of the Raft log, and waits until it is back at that limit.
     */
    private void outlastTheRaftLog() throws Exception {
        cluster.createTopic("bulk", Map.of());
        cluster.produce(
                "bulk", IntStream.range(0, BULK_RECORDS).mapToObj(i -> i + PADDING).toList());
        for (int node : cluster.runningNodes()) {
            Await.until(
                    "a bounded Raft log on node " + node,
                    () -> cluster.bytes(node, "cluster/raft") < 26 * MEGABYTE);
        }
    }

    private void assertHasTheBulk(String... later) {
        List<String> expected = new ArrayList<>();
        IntStream.range(0, BULK_RECORDS).forEach(i -> expected.add(i + "=" + i));
        for (String value : later) {
            expected.add(expected.size() + "=" + value);
        }
        List<String> found = new ArrayList<>();
        KafkaRead.each(
                cluster.bootstrap(),
                "bulk",
                it -> found.add(it.offset() + "=" + it.value().replace(PADDING, "")));
        assertThat(found).isEqualTo(expected);
    }

    /** Waits until a node's status shows a copy in progress, and returns the source's id. */
    private int awaitCopying(int node) {
        Pattern progress =
                Pattern.compile(
                        "node " + node + " is copying what it lacks: [1-9][0-9] % from node (.) ");
        var source = new AtomicInteger();
        Await.until(
                "the progress of the copy",
                () -> {
                    Matcher shown = progress.matcher(cluster.command(node, "cluster status"));
                    boolean found = shown.find();
                    source.set(found ? Integer.parseInt(shown.group(1)) : -1);
                    return found;
                });
        return source.get();
    }

    private void put(String key, @Nullable String value) throws Exception {
        try (var producer = cluster.producer(Map.of("enable.idempotence", false))) {
            producer.send(new ProducerRecord<>("table", key, value)).get();
        }
    }

    private List<String> table() {
        return KafkaRead.all(cluster.bootstrap(), "table").stream()
                .map(it -> it.key() + "=" + it.value())
                .toList();
    }

    private List<String> committed(String topic) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "isolation.level",
                        "read_committed",
                        "enable.metrics.push",
                        false);
        var partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = cluster.partition(topic).highWatermark();
            Await.until(
                    "the end of " + topic,
                    () -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(it -> values.add(it.value()));
                        return consumer.position(partition) >= end;
                    });
        }
        return values;
    }

    private void subscribeAndPublish() {
        Mqtt5BlockingClient sleeper = cluster.mqtt("sleeper");
        sleeper.subscribeWith().topicFilter("news/#").qos(MqttQos.AT_LEAST_ONCE).send();
        sleeper.disconnect();
        Mqtt5BlockingClient publisher = cluster.mqtt("publisher");
        publisher
                .publishWith()
                .topic("news/today")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("while away".getBytes(UTF_8))
                .send();
        publisher.disconnect();
    }
}
