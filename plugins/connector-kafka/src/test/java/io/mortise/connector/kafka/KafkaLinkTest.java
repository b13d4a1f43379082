// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.FolderCopy;
import io.mortise.connector.testing.KafkaContent;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;

/** Links from Apache Kafka to an embedded broker. */
@Tag("system")
@Tag("no-rerun")
class KafkaLinkTest extends LinkFixture {
    @Test
    void copiesTransactionalAndTrimmedTopicsWithTheirOffsets() throws Exception {
        create("a.ledger", 3, Map.of());
        create("a.trimmed", 1, Map.of());
        create("a.stamped", 1, Map.of("message.timestamp.type", "LogAppendTime"));
        writeTransactions("a.ledger");
        write("a.trimmed", 500);
        write("a.stamped", 5);
        trim("a.trimmed", 321);
        try (var producer = producer(kafka.bootstrap(), Map.of())) {
            var headers = new RecordHeaders().add("none", null).add("m.r", new byte[] {0, -1});
            producer.send(new ProducerRecord<>("a.trimmed", 0, 1_000L, null, null, headers)).get();
        }

        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "a[.].*", ", \"tasks.max\": 2");

            assertThat(awaitEqual(broker, "a.ledger")).hasSize(3 + 60);
            assertThat(awaitEqual(broker, "a.trimmed")).startsWith("a.trimmed-0 from 321 to 501");
            assertThat(awaitEqual(broker, "a.stamped")).hasSize(1 + 5);
            assertThat(config(broker, "a.ledger", "retention.ms")).isEqualTo("7776000000");
            assertThat(config(broker, "a.stamped", "message.timestamp.type"))
                    .isEqualTo("LogAppendTime");
        }
        writeTransactions("a.ledger");
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            assertThat(awaitEqual(broker, "a.ledger")).hasSize(3 + 120);
            assertThat(broker.status("old").path("lastError").asText()).isEmpty();
            assertThat(verify(broker).findValuesAsText("records"))
                    .containsExactly("120", "5", "180");
        }
    }

    @Test
    void aCompactedCopyThatEndsInAGapIsReadableToItsEnd() throws Exception {
        create(
                "compacted",
                1,
                Map.of(
                        "cleanup.policy", "compact",
                        "segment.ms", "100",
                        "min.cleanable.dirty.ratio", "0"));
        write("compacted", 300);
        ConnectorBroker.await(
                () -> {
                    write("compacted", 1);
                    return !KafkaContent.of(kafka.bootstrap(), "compacted").get(1).startsWith("0 ");
                },
                () -> "Kafka does not compact");
        List<String> copy;
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "compacted", "");
            ConnectorBroker.await(() -> latest(broker).size() == 7, () -> "no copy");
            // Compaction spares the active segment, and the link does not copy this config.
            broker.request("PATCH", "/topics/compacted", "{\"configs\": {\"segment.ms\": 100}}");
            write("compacted", 20);
            ConnectorBroker.await(() -> latest(broker).equals(latest(null)), () -> "no copy");
            try (var producer = producer(kafka.bootstrap(), Map.of("transactional.id", "gap"))) {
                producer.initTransactions();
                transact(producer, "compacted", 1, false);
            }

            // One record is left of each key once this broker has compacted too.
            ConnectorBroker.await(
                    () -> {
                        List<String> here = KafkaContent.of(broker.bootstrap(), "compacted");
                        List<String> there = KafkaContent.of(kafka.bootstrap(), "compacted");
                        return here.size() == 1 + 7 && here.getFirst().equals(there.getFirst());
                    },
                    () -> "not compacted: " + KafkaContent.of(broker.bootstrap(), "compacted"));
            copy = KafkaContent.of(broker.bootstrap(), "compacted");
            assertThat(KafkaContent.of(kafka.bootstrap(), "compacted")).containsAll(copy);
            assertThat(verify(broker).path("state").asText()).isEqualTo("EQUAL");
        }
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            assertThat(KafkaContent.of(broker.bootstrap(), "compacted")).isEqualTo(copy);
        }
    }

    /** Returns the last record of each key in the copy, or without a broker in the source. */
    private static Map<String, String> latest(@Nullable ConnectorBroker broker) {
        return KafkaContent.of(broker == null ? kafka.bootstrap() : broker.bootstrap(), "compacted")
                .stream()
                .skip(1)
                .collect(Collectors.toMap(it -> it.split("'", 3)[1], it -> it, (_, last) -> last));
    }

    @Test
    void aCopyKeepsTheCompressionOfItsSource() throws Exception {
        var random = new Random(1);
        List<String> codecs = List.of("none", "lz4", "gzip", "zstd");
        for (String codec : codecs) {
            create("size." + codec, 1, Map.of());
            Map<String, Object> batching =
                    Map.of("compression.type", codec, "linger.ms", 100, "batch.size", 500_000);
            try (var producer = producer(kafka.bootstrap(), batching)) {
                for (int i = 0; i < 20_000; i++) {
                    String value =
                            "{\"device\": %d, \"celsius\": %d, \"site\": \"north\"}"
                                    .formatted(random.nextInt(5_000), random.nextInt(40));
                    producer.send(new ProducerRecord<>("size." + codec, "k" + i % 100, value));
                }
            }
        }

        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            link(broker, "size[.].*", "");

            for (String codec : codecs) {
                assertThat(awaitEqual(broker, "size." + codec)).hasSize(1 + 20_000);
                assertThat(bytes(local, "size." + codec))
                        .as(codec)
                        .isCloseTo(bytes(source, "size." + codec), withinPercentage(20));
            }
        }
    }

    @Test
    void aTopicThatExceedsTheHeapOnceDecompressedIsCopiedAndVerified() throws Exception {
        create("inflating", 1, Map.of());
        String value = "nothing to report ".repeat(5_000);
        Map<String, Object> batching = Map.of("compression.type", "zstd", "batch.size", 500_000);
        try (var producer = producer(kafka.bootstrap(), batching)) {
            for (int i = 0; i < 9_000; i++) {
                producer.send(new ProducerRecord<>("inflating", value));
            }
        }

        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "inflating", "");

            ConnectorBroker.await(
                    () ->
                            broker.request("GET", "/connectors/old", null)
                                            .at("/status/lag/0/position")
                                            .asInt()
                                    == 9_000,
                    () -> "the copy is incomplete");
            JsonNode report = verify(broker);
            assertThat(report.path("state").asText()).as("%s", report).isEqualTo("EQUAL");
            assertThat(report.at("/topics/0/records").asInt()).isEqualTo(9_000);
        }
    }

    private static long bytes(Admin admin, String topic) throws Exception {
        int node = admin.describeCluster().nodes().get().iterator().next().id();
        return admin.describeLogDirs(List.of(node)).descriptions().get(node).get().values().stream()
                .map(it -> it.replicaInfos().get(new TopicPartition(topic, 0)))
                .filter(Objects::nonNull)
                .mapToLong(it -> it.size())
                .sum();
    }

    @Test
    void onlyTheLinkWritesUntilItIsDeleted() throws Exception {
        create("owned", 1, Map.of());
        write("owned", 3);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.topic("owned", 1);
            link(broker, "owned", "");
            awaitEqual(broker, "owned");

            assertThatThrownBy(() -> broker.produce("owned", "k", "v"))
                    .hasMessageContaining("read-only copy that link 'old' writes");
            assertThatThrownBy(() -> broker.publish("owned/k", "v")).hasMessageContaining("PUBACK");
            assertThatThrownBy(() -> broker.publish("$delayed/1/owned/k", "v"))
                    .hasMessageContaining("PUBACK");
            try (var producer = producer(broker.bootstrap(), Map.of("transactional.id", "t"))) {
                producer.initTransactions();
                producer.beginTransaction();
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>("owned", "v")).get())
                        .hasMessageContaining("read-only copy");
                producer.abortTransaction();
            }
            Map.of(
                            "{\"configs\": {\"link.owner\": null}}", "mortise link promote",
                            "{\"configs\": {\"delivery.delay.ms\": 5}}", "while link 'old' writes",
                            "{\"configs\": {\"durability\": \"OS\"}}", "while link 'old' writes",
                            "{\"partitions\": 2}", "Add them there")
                    .forEach(
                            (change, why) ->
                                    assertThatThrownBy(
                                                    () ->
                                                            broker.request(
                                                                    "PATCH",
                                                                    "/topics/owned",
                                                                    change))
                                            .hasMessageContaining(why));
            assertThatThrownBy(
                            () ->
                                    broker.request(
                                            "POST",
                                            "/topics",
                                            "{\"name\": \"x\", \"configs\": {\"link.owner\":"
                                                    + " \"old\"}}"))
                    .hasMessageContaining("is set by a link");
            assertThatThrownBy(() -> update(broker, "\"errors.tolerance\": \"all\""))
                    .hasMessageContaining("is not for links");
            assertThatThrownBy(() -> update(broker, "\"type\": \"source\""))
                    .hasMessageContaining("its type cannot change");
            write("owned", 2);
            assertThat(awaitEqual(broker, "owned")).startsWith("owned-0 from 0 to 5");

            broker.request("POST", "/connectors/old/pause", null);
            assertThatThrownBy(() -> broker.request("DELETE", "/connectors/old", null))
                    .hasMessageContaining("may be behind");
            broker.request("POST", "/connectors/old/resume", null);
            broker.awaitState("old", "RUNNING");
            broker.request("DELETE", "/connectors/old", null);

            ConnectorBroker.await(
                    () -> {
                        broker.produce("owned", "k", "own");
                        return true;
                    },
                    () -> "still read-only");
            assertThat(broker.read("owned", 6).getLast().offset()).isEqualTo(5);
        }
    }

    @Test
    void aTopicWithRecordsOrADelayIsLeftAlone() throws Exception {
        for (String topic : List.of("b.used", "b.free", "b.forbidden")) {
            create(topic, 1, Map.of());
            write(topic, 3);
        }
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            create("b.delayed", 1, Map.of());
            broker.request(
                    "POST",
                    "/topics",
                    """
                    {"name": "b.delayed", "partitions": 1,
                     "configs": {"delivery.delay.ms": 1}}
                    """);
            broker.topic("b.used", 1);
            broker.produce("b.used", "k", "mine");
            broker.connector("old", PLUGIN, "b.used,b.free,b.delayed", settings("b[.].*", ""));

            awaitEqual(broker, "b.free");
            awaitWarning(broker, "topic 'b.used' is not copied: it has had records here");
            awaitWarning(broker, "topic 'b.delayed' is not copied: it has a delivery.delay.ms");
            awaitWarning(broker, "topic 'b.forbidden' is not copied: the link may not write");
            broker.produce("b.used", "k", "mine too");
            broker.produce("b.delayed", "k", "mine");
            assertThat(broker.read("b.used", 2)).allMatch(it -> it.value().startsWith("mine"));
        }
    }

    @Test
    void aLinkToItsOwnClusterLocksNoTopic() throws Exception {
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            String settings = settings("self", "").replace(kafka.bootstrap(), broker.bootstrap());
            broker.connector("old", PLUGIN, "", settings);
            broker.topic("self", 1);

            assertThatThrownBy(() -> broker.connector("second", PLUGIN, "", settings))
                    .hasMessageContaining("the source is this cluster");
            awaitWarning(broker, "the source is this cluster");
            broker.produce("self", "k", "v");
        }
    }

    @Test
    void partitionsAndConfigsFollowButDeletionsOnlyOnRequest() throws Exception {
        create("changing", 1, Map.of());
        write("changing", 10);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "changing", "");
            awaitEqual(broker, "changing");

            trim("changing", 4);
            source.createPartitions(Map.of("changing", NewPartitions.increaseTo(2))).all().get();
            alter("changing", "retention.ms", "86400000");
            alter("changing", "max.message.bytes", "2000000");

            awaitWarning(broker, "keeps more than its source, which has {retention.ms=86400000}");
            ConnectorBroker.await(
                    () -> config(broker, "changing", "max.message.bytes").equals("2000000"),
                    () -> "the config does not follow");
            assertThat(config(broker, "changing", "retention.ms")).isEqualTo("7776000000");
            assertThat(KafkaContent.of(broker.bootstrap(), "changing"))
                    .contains("changing-0 from 0 to 10", "changing-1 from 0 to 0");

            update(broker, "\"follow.deletions\": true");
            write("changing", 10);

            awaitEqual(broker, "changing");
            assertThat(config(broker, "changing", "retention.ms")).isEqualTo("86400000");
        }
    }

    @Test
    void recordsThatWereDeletedUnreadAreReported() throws Exception {
        create("missed", 1, Map.of());
        write("missed", 2);
        create("missed.not", 1, Map.of());
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "missed.*", "");
            List<String> early = awaitEqual(broker, "missed").subList(1, 3);
            broker.request("POST", "/connectors/old/pause", null);
            assertThatThrownBy(() -> broker.request("DELETE", "/connectors/old/positions", null))
                    .hasMessageContaining("resumes at the ends of its topics");
            write("missed", 8);
            trim("missed", 7);
            broker.request("POST", "/connectors/old/resume", null);

            awaitWarning(broker, "deleted the offsets 2 to 6 of partition missed-0");
            assertThat(broker.read("missed", 5))
                    .map(it -> it.offset())
                    .containsExactly(0L, 1L, 7L, 8L, 9L);
            assertThat(KafkaContent.of(broker.bootstrap(), "missed")).containsAll(early);
            broker.request("POST", "/connectors/old/restart", null);
            JsonNode report = verify(broker);
            assertThat(report.findValuesAsText("topic")).containsExactly("missed.not");
            assertThat(report.path("message").asText())
                    .isEqualTo(
                            "partition missed-0: the source deleted the offsets 2 to 6 before they"
                                    + " were copied");
        }
    }

    @Test
    void aRecreatedTopicIsCopiedOnlyAfterItsCopyIsDeleted() throws Exception {
        create("again", 1, Map.of());
        write("again", 2);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "again", "");
            List<String> copy = awaitEqual(broker, "again");

            source.deleteTopics(List.of("again")).all().get();
            create("again", 1, Map.of());
            write("again", 50);

            awaitWarning(broker, "the source has another topic of this name");
            assertThat(KafkaContent.of(broker.bootstrap(), "again")).isEqualTo(copy);
            assertThat(verify(broker).path("message").asText()).contains("another topic");
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("another topic");
            broker.request("DELETE", "/topics/again", null);
            assertThat(awaitEqual(broker, "again")).hasSize(1 + 50);
        }
    }

    @Test
    void aPartitionStopsForGoodIfTheSourceLosesCopiedRecords() throws Exception {
        create("c.lost", 1, Map.of());
        create("c.kept", 1, Map.of());
        write("c.lost", 5);
        write("c.kept", 5);
        List<String> copy;
        FolderCopy earlier = kafka.copyData();
        write("c.lost", 5);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "c[.].*", "");
            copy = awaitEqual(broker, "c.lost");
            awaitEqual(broker, "c.kept");
        }
        kafka.restartFrom(earlier);
        write("c.lost", 20);

        for (int life = 1; life <= 2; life++) {
            write("c.kept", 5);
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                awaitWarning(broker, "partition c.lost-0 is stopped");
                assertThat(awaitEqual(broker, "c.kept")).hasSize(1 + 5 + 5 * life);
                assertThat(KafkaContent.of(broker.bootstrap(), "c.lost")).isEqualTo(copy);
                assertThat(broker.request("GET", "/health", null).toString())
                        .contains("source-incomplete");
                assertThat(verify(broker).path("message").asText())
                        .isEqualTo("partition c.lost-0, offset 5: the values differ");
                assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                        .hasMessageContaining("has lost copied records");
            }
        }
    }

    @Test
    void groupsFollowUntilTheyAreUsedHere() throws Exception {
        create("read", 1, Map.of());
        write("read", 100);
        for (String group : List.of("app.joins", "app.commits", "app.stays", "other")) {
            commit(source, group, 10);
        }
        commit(source, "ahead", 103);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            link(broker, "read", ", \"source.groups\": \"app.*,ahead\"");
            awaitEqual(broker, "read");
            awaitGroups(
                    broker,
                    "ahead=WAITING app.commits=FOLLOWING app.joins=FOLLOWING app.stays=FOLLOWING");
            assertThat(committed(local, "app.stays")).isEqualTo("10 'at 10'");
            assertThat(committed(local, "ahead")).isEqualTo("100 ''");
            assertThat(committed(local, "other")).isEqualTo("none");

            write("read", 5);
            awaitEqual(broker, "read");
            commit(source, "app.joins", 42);
            commit(local, "app.commits", 77);
            assertThat(sync(broker))
                    .isEqualTo(
                            "ahead=FOLLOWING app.commits=MOVED app.joins=FOLLOWING"
                                    + " app.stays=FOLLOWING");
            assertThat(committed(local, "ahead")).isEqualTo("103 'at 103'");

            Map<String, Object> config =
                    Map.of(
                            "bootstrap.servers",
                            broker.bootstrap(),
                            "group.id",
                            "app.joins",
                            "enable.auto.commit",
                            false,
                            "auto.offset.reset",
                            "none");
            var text = new StringDeserializer();
            try (var consumer = new KafkaConsumer<>(config, text, text)) {
                consumer.subscribe(List.of("read"));
                assertThat(consumer.poll(Duration.ofSeconds(60)).iterator().next().offset())
                        .isEqualTo(42);
                assertThat(sync(broker)).contains("app.joins=MOVED");
            }
        }
        for (String group : List.of("app.joins", "app.commits", "app.stays")) {
            commit(source, group, 90);
        }
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            awaitGroups(
                    broker,
                    "ahead=FOLLOWING app.commits=MOVED app.joins=MOVED app.stays=FOLLOWING");
            assertThat(committed(local, "app.stays")).isEqualTo("90 'at 90'");
            assertThat(committed(local, "app.joins")).isEqualTo("42 'at 42'");
            assertThat(committed(local, "app.commits")).isEqualTo("77 'at 77'");
            awaitWarning(broker, "group 'app.joins' has moved here, but has since committed");

            commit(source, "app.stays", 3);
            ConnectorBroker.await(
                    () -> committed(local, "app.stays").equals("3 'at 3'"), () -> "no reset");

            update(broker, "\"source.groups\": \"ahead\"");
            awaitGroups(broker, "ahead=FOLLOWING");
            local.deleteConsumerGroups(List.of("app.commits")).all().get();
            update(broker, "\"source.groups\": \"app.commits\"");
            awaitGroups(broker, "app.commits=FOLLOWING");
            assertThat(committed(local, "app.commits")).isEqualTo("90 'at 90'");
        }
    }

    private static void commit(Admin admin, String group, long offset) throws Exception {
        var committed = new OffsetAndMetadata(offset, "at " + offset);
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition("read", 0), committed))
                .all()
                .get();
    }

    private static String committed(Admin admin, String group) throws Exception {
        OffsetAndMetadata found =
                admin.listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(new TopicPartition("read", 0));
        return found == null ? "none" : found.offset() + " '" + found.metadata() + "'";
    }

    /** Makes a pass over the groups, and returns their states. */
    private static String sync(ConnectorBroker broker) throws Exception {
        return broker.request("POST", "/connectors/old/sync", null)
                .path("groups")
                .valueStream()
                .map(it -> it.path("name").asText() + "=" + it.path("state").asText())
                .collect(Collectors.joining(" "));
    }

    private static void awaitGroups(ConnectorBroker broker, String expected) {
        var states = new StringBuilder();
        ConnectorBroker.await(
                () -> expected.contentEquals(states.replace(0, states.length(), sync(broker))),
                states::toString);
    }
}
