// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.KafkaContent;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Promotes topics that are linked from Apache Kafka or another broker, and returns them. */
@Tag("system")
@Tag("no-rerun")
class KafkaLinkMoveTest extends LinkFixture {
    private static final String KEEP_20_RECORDS =
            "{\"configs\": {\"retention.records\": \"20\"}, \"force\": true}";

    @Test
    void aPromotionWaitsForTheSourceAndEndsTheFollowing() throws Exception {
        create("p.orders", 1, Map.of());
        create("p.empty", 1, Map.of());
        create("q.stays", 1, Map.of());
        write("p.orders", 10);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            link(broker, "[pq][.].*", ", \"source.groups\": \"p\", \"follow.deletions\": true");
            awaitEqual(broker, "q.stays");
            try (var producer = producer(kafka.bootstrap(), Map.of("transactional.id", "open"))) {
                producer.initTransactions();
                producer.beginTransaction();
                send(producer, "p.orders", 2);
                assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                        .hasMessageContaining("p.orders-0 has an open transaction");
                producer.commitTransaction();
            }
            awaitEqual(broker, "p.orders");
            whileWriting(
                    "q.stays",
                    () -> {
                        assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                                .hasMessageContaining("'q.stays' still grows");
                        assertThatThrownBy(
                                        () -> complete(broker, "promote", "{'topics': ['typo*']}"))
                                .hasMessageContaining("no linked topic that matches 'typo*'");
                        commit(source, "p", "p.orders", 7);
                        return complete(broker, "promote", "{'topics': ['p.*']}")
                                .findValuesAsText("changed")
                                .equals(List.of("true", "true"));
                    });
            assertThat(committed(local, "p", "p.orders").offset()).isEqualTo(7);
            broker.produce("p.orders", "k", "here");
            assertThat(
                            complete(broker, "promote", "{'topics': ['p.*']}")
                                    .findValuesAsText("changed"))
                    .containsExactly("false", "false");
            assertThat(verify(broker).path("state").asText()).isEqualTo("EQUAL");
        }
        commit(source, "p", "p.orders", 9);
        alter("p.orders", "max.message.bytes", "5000");
        trim("p.orders", 5);
        write("p.orders", 1);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            awaitWarning(broker, "kcat -C -b SOURCE -t p.orders -p 0 -o 13 -e");
            broker.request("POST", "/connectors/old/sync", null);

            assertThat(broker.request("GET", "/health", null).toString())
                    .contains("source-incomplete");
            assertThat(committed(local, "p", "p.orders").offset()).isEqualTo(7);
            assertThat(config(broker, "p.orders", "max.message.bytes")).isNotEqualTo("5000");
            assertThat(KafkaContent.of(broker.bootstrap(), "p.orders"))
                    .startsWith("p.orders-0 from 0 to 14");
            broker.produce("p.empty", "k", "not adopted again");
            assertThatThrownBy(() -> broker.produce("q.stays", "k", "v"))
                    .hasMessageContaining("read-only");
            assertThatThrownBy(() -> broker.request("DELETE", "/connectors/old", null))
                    .hasMessageContaining("reports a problem");

            source.deleteTopics(List.of("p.empty")).all().get();
            create("p.empty", 1, Map.of());
            write("p.empty", 1);
            awaitWarning(broker, "'p.empty' is promoted, but the source has a new topic");
        }
    }

    /** Requires an action to succeed while a producer writes to the source. */
    private static void whileWriting(String topic, Callable<Boolean> action) throws Exception {
        var done = new AtomicBoolean();
        try (var producer = producer(kafka.bootstrap(), Map.of("linger.ms", 100));
                var threads = Executors.newSingleThreadExecutor()) {
            Future<?> writer =
                    threads.submit(
                            () -> {
                                while (!done.get()) {
                                    send(producer, topic, 1);
                                }
                                return true;
                            });
            try {
                assertThat(action.call()).isTrue();
            } finally {
                done.set(true);
            }
            writer.get();
        }
    }

    @Test
    void recordsAndGroupsReturnExactly() throws Exception {
        create("r.ledger", 1, Map.of());
        create("r.table", 2, Map.of("cleanup.policy", "compact"));
        write("r.ledger", 10);
        commit(source, "r.unmoved", "r.ledger", 3);
        String groups = ", \"source.groups\": \"r.*\", \"tasks.max\": 2";
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "r[.].*", groups);
            awaitEqual(broker, "r.ledger");
            complete(broker, "promote", "{'reverse': true}");
            transactHere(broker, "r.ledger");
            awaitValues(broker, "r.ledger");
            try (var producer = producer(broker.bootstrap(), Map.of())) {
                var headers = new RecordHeaders().add("none", null);
                producer.send(new ProducerRecord<>("r.table", 1, "kept", "v")).get();
                producer.send(new ProducerRecord<>("r.table", 1, null, "gone", null, headers))
                        .get();
            }
        }
        commit(source, "r.unmoved", "r.ledger", 15);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            transactHere(broker, "r.ledger");
            List<Long> here = offsets(broker.bootstrap(), "r.ledger");
            assertThat(here).hasSize(10 + 2 * 9);
            for (int i = 0; i < here.size(); i++) {
                commit(local, "r.at" + i, "r.ledger", here.get(i));
                commit(local, "r.after" + i, "r.ledger", here.get(i) + 1);
            }
            var text = new StringDeserializer();
            try (var member =
                    new KafkaConsumer<>(
                            Map.<String, Object>of(
                                    "bootstrap.servers",
                                    broker.bootstrap(),
                                    "group.id",
                                    "r.at0",
                                    "enable.auto.commit",
                                    false),
                            text,
                            text)) {
                member.subscribe(List.of("r.ledger"));
                assertThat(member.poll(Duration.ofSeconds(60))).isNotEmpty();
                JsonNode progress = broker.request("POST", "/connectors/old/revert", "{}");
                assertThat(progress.path("waiting").asText())
                        .contains("group 'r.at0' has members here");
            }
            commit(local, "foreign", "r.ledger", 12);

            assertThatThrownBy(() -> complete(broker, "revert", "{}"))
                    .hasMessageContaining("group 'foreign' reads these topics here");
            assertThat(confirm(broker, "revert", "{}").path("notes").toString())
                    .contains("group 'foreign'", "gets no offsets in the source");

            assertThat(values(kafka.bootstrap(), "r.ledger"))
                    .isEqualTo(values(broker.bootstrap(), "r.ledger"));
            assertThat(values(kafka.bootstrap(), "r.table"))
                    .hasSize(2)
                    .isEqualTo(values(broker.bootstrap(), "r.table"));
            List<Long> there = offsets(kafka.bootstrap(), "r.ledger");
            assertThat(there).isNotEqualTo(here);
            for (int i = 0; i < here.size(); i++) {
                OffsetAndMetadata at = committed(source, "r.at" + i, "r.ledger");
                long after = committed(source, "r.after" + i, "r.ledger").offset();
                assertThat(there.stream().filter(it -> it < at.offset())).hasSize(i);
                assertThat(there.stream().filter(it -> it < after)).hasSize(i + 1);
                assertThat(at.metadata()).isEqualTo("at " + here.get(i));
            }
            assertThat(committed(source, "r.unmoved", "r.ledger").offset()).isEqualTo(15);
            assertThatThrownBy(() -> broker.produce("r.ledger", "k", "forgotten"))
                    .hasMessageContaining("read-only");
            assertThat(broker.status("old").path("lastError").asText()).isEmpty();

            commit(source, "r.at1", "r.ledger", 20);
            assertThat(complete(broker, "revert", "{}").findValuesAsText("changed"))
                    .containsOnly("false");
            assertThat(committed(source, "r.at1", "r.ledger").offset()).isEqualTo(20);
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("has returned to the source");
            assertThatThrownBy(() -> broker.request("DELETE", "/connectors/old", null))
                    .hasMessageContaining("keeps forgotten producers out");
            broker.request("POST", "/topics/r.ledger/delete", "{\"force\": true}");
            awaitEqual(broker, "r.ledger");
        }
    }

    @Test
    void aReturnSkipsNoRecordOfAForgottenProducer() throws Exception {
        create("mixed", 1, Map.of());
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            link(broker, "mixed", ", \"source.groups\": \"m\"");
            awaitEqual(broker, "mixed");
            complete(broker, "promote", "{'reverse': true}");
            broker.produce("mixed", "k", "first");
            awaitValues(broker, "mixed");
            write("mixed", 1);
            broker.produce("mixed", "k", "second");
            commit(local, "m", "mixed", 2);

            awaitWarning(broker, "-t mixed -p 0 -o 2 -e");
            assertThatThrownBy(() -> complete(broker, "revert", "{}"))
                    .hasMessageContaining("records of another producer");
            complete(broker, "revert", "{'force': true}");

            assertThat(values(kafka.bootstrap(), "mixed")).hasSize(3);
            assertThat(committed(source, "m", "mixed").offset()).isEqualTo(2);
        }
    }

    @Test
    void anotherBrokerIsASourceThatMayBeLost() throws Exception {
        try (var broker = ConnectorBroker.start(data.resolve("copy"), PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            try (var first = ConnectorBroker.start(data.resolve("first"), PLUGIN);
                    Admin remote = admin(first.bootstrap())) {
                for (String topic : List.of("back", "lost")) {
                    first.topic(topic, 1);
                    transactHere(first, topic);
                }
                first.request(
                        "PATCH", "/topics/lost", "{\"configs\": {\"delivery.delay.ms\": \"1\"}}");
                first.request(
                        "PATCH", "/topics/back", "{\"configs\": {\"delivery.delay.ms\": \"2\"}}");
                broker.connector(
                        "old",
                        PLUGIN,
                        "",
                        settings("back|lost", ", \"source.groups\": \"g*\"")
                                .replace(kafka.bootstrap(), first.bootstrap()));
                broker.awaitState("old", "RUNNING");
                confirm(broker, "promote", "{'topics': ['back']}");
                assertThat(config(broker, "back", "delivery.delay.ms")).isEqualTo("2");
                assertThatThrownBy(() -> complete(broker, "revert", "{}"))
                        .hasMessageContaining("the source would delay its records again");
                for (ConnectorBroker side : List.of(first, broker)) {
                    side.request(
                            "PATCH",
                            "/topics/back",
                            "{\"configs\": {\"delivery.delay.ms\": \"0\"}}");
                }
                broker.read("lost", 9);
                assertThat(verify(broker).findValuesAsText("records")).containsExactly("9", "9");
                transactHere(broker, "back");
                long processed = offsets(broker.bootstrap(), "back").get(12);
                commit(local, "g", "back", processed);
                local.deleteRecords(
                                Map.of(
                                        new TopicPartition("back", 0),
                                        RecordsToDelete.beforeOffset(5)))
                        .all()
                        .get();

                complete(broker, "revert", "{}");

                assertThat(committed(remote, "g", "back").offset())
                        .isEqualTo(offsets(first.bootstrap(), "back").get(12));
                assertThat(values(first.bootstrap(), "back")).hasSize(18);
            }
            commit(local, "g.ahead", "lost", 1_000);

            JsonNode result = complete(broker, "promote", "{'topics': ['lost'], 'force': true}");

            assertThat(result.at("/topics/0/lag").asLong()).isZero();
            assertThat(result.path("notes").toString()).contains("'g.ahead' was beyond the copy");
            assertThat(config(broker, "lost", "delivery.delay.ms")).isEqualTo("1");
            broker.request(
                    "PATCH", "/topics/lost", "{\"configs\": {\"delivery.delay.ms\": \"0\"}}");
            broker.produce("lost", "k", "new");
            assertThat(committed(local, "g.ahead", "lost").offset())
                    .isEqualTo(offsets(broker.bootstrap(), "lost").getLast());
        }
    }

    @Test
    void groupsReturnWithTheirOffsetsInAllTopics() throws Exception {
        for (String topic : List.of("g.linked", "g.quiet", "g.busy")) {
            create(topic, 1, Map.of());
            write(topic, 5);
        }
        commit(source, "g.early", "g.linked", 1);
        commit(source, "g.rewound", "g.linked", 4);
        commit(source, "g.stays", "g.linked", 2);
        commit(source, "g.idle", "g.quiet", 5);
        commit(source, "g.idle", "g.busy", 5);
        commit(source, "g.idle", "g.linked", 1);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            link(broker, "g[.].*", ", \"source.groups\": \"g.*\"");
            for (String topic : List.of("g.linked", "g.quiet", "g.busy")) {
                awaitEqual(broker, topic);
            }
            broker.request("POST", "/connectors/old/sync", null);
            commit(local, "g.early", "g.linked", 3);
            commit(local, "g.rewound", "g.linked", 2);
            commit(source, "g.stays", "g.linked", 4);

            complete(broker, "revert", "{}");

            assertThat(committed(source, "g.early", "g.linked").offset()).isEqualTo(3);
            assertThat(committed(source, "g.rewound", "g.linked").offset()).isEqualTo(2);
            assertThat(committed(source, "g.stays", "g.linked").offset()).isEqualTo(4);

            // The groups follow again, so a second return does not set them back.
            commit(source, "g.early", "g.linked", 5);
            complete(broker, "revert", "{}");
            assertThat(committed(source, "g.early", "g.linked").offset()).isEqualTo(5);
            assertThat(committed(local, "g.early", "g.linked").offset()).isEqualTo(5);
            assertThat(broker.status("old").path("lastError").asText()).isEmpty();

            String promoted = "{'topics': ['g.quiet', 'g.busy']}";
            commit(local, "g.tried", "g.busy", 2);
            commit(source, "g.tried", "g.busy", 5);
            assertThatThrownBy(() -> complete(broker, "promote", promoted))
                    .hasMessageContaining(
                            "'g.tried' has moved here, but is further in partition g.busy-0");
            commit(local, "g.tried", "g.busy", 5);
            complete(broker, "promote", promoted);
            commit(local, "g.idle", "g.busy", 4);
            commit(local, "g.idle", "g.linked", 3);
            commit(local, "g.early", "g.linked", 0);
            source.deleteConsumerGroups(List.of("g.idle")).all().get();

            complete(broker, "revert", promoted);

            assertThat(committed(source, "g.idle", "g.busy").offset()).isEqualTo(4);
            assertThat(committed(source, "g.idle", "g.quiet").offset()).isEqualTo(5);
            assertThat(committed(source, "g.idle", "g.linked").offset()).isEqualTo(3);
            assertThat(committed(source, "g.early", "g.linked").offset()).isEqualTo(5);
        }
    }

    @Test
    void aTombstoneThatExpiresDuringAnOutageIsReported() throws Exception {
        create(
                "t.table",
                1,
                Map.of(
                        "cleanup.policy", "compact",
                        "delete.retention.ms", "1",
                        "segment.ms", "100",
                        "min.cleanable.dirty.ratio", "0"));
        create("t.retained", 1, Map.of("cleanup.policy", "compact"));
        create("t.doubted", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "1"));
        create("t.gapless", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "1"));
        try (var producer = producer(kafka.bootstrap(), Map.of())) {
            List<String> topics = List.of("t.table", "t.retained", "t.gapless", "t.doubted");
            try (var broker = ConnectorBroker.start(data, PLUGIN)) {
                link(broker, "t[.].*", "");
                for (String topic : topics) {
                    producer.send(new ProducerRecord<>(topic, "deleted", "old")).get();
                    awaitEqual(broker, topic);
                }
            }
            long stoppedNanos = System.nanoTime();
            producer.send(new ProducerRecord<>("t.table", "deleted", null)).get();
            writeTransactions("t.retained");
            writeTransactions("t.doubted");
            write("t.gapless", 3);
            ConnectorBroker.await(
                    () -> {
                        write("t.table", 1);
                        return KafkaContent.of(kafka.bootstrap(), "t.table").stream()
                                .noneMatch(it -> it.contains("deleted"));
                    },
                    () -> "Kafka does not remove the tombstone");
            // Shorter outages are not reported.
            Thread.sleep(Duration.ofSeconds(30).minusNanos(System.nanoTime() - stoppedNanos));
        }

        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            awaitWarning(
                    broker, "partition t.doubted-0 and 1 more: the link was behind for longer");
            assertThat(verify(broker, "t.table").path("state").asText()).isEqualTo("DIFFERENT");
            broker.request("POST", "/connectors/old/restart", null);
            broker.awaitState("old", "RUNNING");

            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("partition t.table-0: the link was behind")
                    .hasMessageContaining("partition t.doubted-0: the link was behind");
            awaitEqual(broker, "t.doubted");
            assertThat(verify(broker, "t.doubted").path("state").asText()).isEqualTo("EQUAL");
            complete(broker, "promote", "{'topics': ['t.doubted']}");
            assertThat(confirm(broker, "promote", "{}").path("notes"))
                    .singleElement()
                    .asString()
                    .contains("t.table-0", "may have missed tombstones");
        }
    }

    @Test
    void aReturnThatWouldLoseRecordsNeedsForce() throws Exception {
        Map<String, String> compacted =
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "delete.retention.ms",
                        "0",
                        "max.compaction.lag.ms",
                        "1");
        create("l.table", 1, compacted);
        create(
                "l.whole",
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "delete.retention.ms",
                        "0",
                        "min.compaction.lag.ms",
                        "3600000"));
        List<String> others = List.of("l.delayed", "l.purged", "l.processed", "l.deleted");
        for (String topic : others) {
            create(topic, 1, Map.of("retention.ms", "-1"));
        }
        write("l.table", 1);
        try (var broker =
                        ConnectorBroker.startWith(
                                "logs: {compactionCheckSeconds: 1}", data, PLUGIN);
                Admin local = admin(broker.bootstrap());
                var producer = producer(broker.bootstrap(), Map.of())) {
            link(broker, "l[.].*", ", \"source.groups\": \"l\"");
            broker.awaitState("old", "RUNNING");
            complete(broker, "promote", "{}");
            producer.send(new ProducerRecord<>("l.table", "k0", null)).get();
            var delayed = new ProducerRecord<>("l.delayed", "k", "later");
            delayed.headers().add("mortise-delay-ms", "3600000".getBytes(UTF_8));
            producer.send(delayed).get();
            transactHere(broker, "l.whole");
            for (String topic : List.of("l.purged", "l.processed")) {
                send(producer, topic, 5);
                commit(local, "l", topic, topic.equals("l.purged") ? 2 : 3);
                local.deleteRecords(
                                Map.of(
                                        new TopicPartition(topic, 0),
                                        RecordsToDelete.beforeOffset(3)))
                        .all()
                        .get();
            }
            broker.request("DELETE", "/topics/l.deleted", null);
            assertThat(verify(broker, "l.d*").path("state").asText()).isEqualTo("EQUAL");
            ConnectorBroker.await(
                    () -> values(broker.bootstrap(), "l.table").isEmpty(),
                    () -> "the tombstone is not removed");

            assertThatThrownBy(() -> complete(broker, "revert", "{'topics': ['l.delayed']}"))
                    .hasMessageContaining("not in its log yet: 1");
            broker.produce("l.delayed", "k", "still writable");
            assertThatThrownBy(() -> complete(broker, "revert", "{'topics': ['l.table']}"))
                    .hasMessageContaining("may have removed tombstones of partition l.table-0")
                    .hasMessageContaining("stay read-only");
            assertThatThrownBy(() -> complete(broker, "revert", "{'topics': ['l.purged']}"))
                    .hasMessageContaining("partition l.purged-0 among the offsets 0 to 2");
            assertThat(
                            complete(
                                            broker,
                                            "revert",
                                            "{'topics': ['l.processed', 'l.whole', 'l.deleted']}")
                                    .path("notes")
                                    .toString())
                    .contains("groups are past them", "'l.deleted' was deleted here");
            assertThat(complete(broker, "revert", "{'force': true}").path("notes").toString())
                    .contains("not in its log yet: 1", "l.table-0", "l.purged-0");
            awaitEqual(broker, "l.deleted");
        }
    }

    @Test
    void aRecordThatTheSourceRefusesHoldsUpOnlyItsPartition() throws Exception {
        create("w.small", 1, Map.of("max.message.bytes", "2000"));
        create("w.table", 1, Map.of("cleanup.policy", "compact"));
        create("w.other", 1, Map.of());
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            link(
                    broker,
                    "w[.].*",
                    ", \"source.groups\": \"w\", \"topic.configs.exclude\":"
                            + " \"max.message.bytes,cleanup.policy\"");
            broker.awaitState("old", "RUNNING");
            complete(broker, "promote", "{}");
            try (var producer = producer(broker.bootstrap(), Map.of())) {
                send(producer, "w.table", 5);
                producer.send(new ProducerRecord<>("w.table", "no key")).get();
                send(producer, "w.table", 3);
                producer.send(new ProducerRecord<>("w.table", "no key")).get();
                String large = new BigInteger(40_000, new Random(1)).toString(36);
                producer.send(new ProducerRecord<>("w.small", large)).get();
                send(producer, "w.other", 5);
            }
            commit(local, "w", "w.table", 6);
            complete(broker, "promote", "{'reverse': true}");

            awaitValues(broker, "w.other");
            ConnectorBroker.await(
                    () -> values(kafka.bootstrap(), "w.table").size() == 5,
                    () -> "the records before the refused one are not copied back");
            complete(broker, "revert", "{'topics': ['w.other']}");
            awaitWarning(broker, "w.table-0 is not copied back from offset 5");
            assertThatThrownBy(() -> complete(broker, "revert", "{'topics': ['w.table']}"))
                    .hasMessageContaining("the source refuses that record");
            assertThat(
                            confirm(broker, "revert", "{'topics': ['w.table']}")
                                    .path("notes")
                                    .toString())
                    .contains("left out: 2, the first at offset 5");
            List<String> expected = new ArrayList<>(values(broker.bootstrap(), "w.table"));
            expected.remove(9);
            expected.remove(5);
            assertThat(values(kafka.bootstrap(), "w.table")).isEqualTo(expected);
            assertThat(committed(source, "w", "w.table").offset())
                    .isEqualTo(offsets(kafka.bootstrap(), "w.table").get(5));

            alter("w.small", "max.message.bytes", "100000");
            broker.request("POST", "/connectors/old/restart", null);
            awaitValues(broker, "w.small");
            complete(broker, "revert", "{}");
        }
    }

    @Test
    void theCopyKeepsWhatTheSourceHasAndNoGroupLosesUnreadRecords() throws Exception {
        create("kept", 1, Map.of());
        write("kept", 100);
        commit(source, "slow", "kept", 10);
        String retention = "logs: {retentionCheckSeconds: 1}";
        try (var broker = ConnectorBroker.startWith(retention, data, PLUGIN)) {
            link(
                    broker,
                    "kept",
                    ", \"source.groups\": \"slow\", \"topic.configs.exclude\":"
                            + " \"retention.records\"");
            awaitEqual(broker, "kept");
            broker.request("PATCH", "/topics/kept", KEEP_20_RECORDS);
            awaitRetention(broker, "first");
            assertThat(KafkaContent.of(broker.bootstrap(), "kept"))
                    .startsWith("kept-0 from 0 to 100");
        }
        try (var broker = ConnectorBroker.startWith(retention, data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            awaitRetention(broker, "second");
            assertThat(KafkaContent.of(broker.bootstrap(), "kept"))
                    .startsWith("kept-0 from 0 to 100");
            trim("kept", 5);
            assertThat(awaitEqual(broker, "kept")).startsWith("kept-0 from 5 to 100");
            assertThat(verify(broker).path("state").asText()).isEqualTo("EQUAL");
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("group 'slow' has not read the offsets 10 to 79");

            local.deleteRecords(
                            Map.of(new TopicPartition("kept", 0), RecordsToDelete.beforeOffset(30)))
                    .all()
                    .get();
            assertThat(
                            broker.request("POST", "/connectors/old/sync", null)
                                    .at("/groups/0/state")
                                    .asText())
                    .isEqualTo("WAITING");
            awaitWarning(broker, "group 'slow' is at offset 10 of partition kept-0");
            assertThat(verify(broker).path("state").asText()).isEqualTo("DIFFERENT");

            commit(source, "slow", "kept", 80);
            complete(broker, "promote", "{}");
            awaitStart(broker, "kept", 80);
        }
    }

    /** Waits until retention has trimmed a new topic that is not linked. */
    private static void awaitRetention(ConnectorBroker broker, String topic) throws Exception {
        broker.topic(topic, 1);
        broker.request("PATCH", "/topics/" + topic, KEEP_20_RECORDS);
        try (var producer = producer(broker.bootstrap(), Map.of())) {
            send(producer, topic, 21);
            awaitStart(broker, topic, 1);
            send(producer, topic, 1); // The first check may not have reached all topics yet.
            awaitStart(broker, topic, 2);
        }
    }

    private static void awaitStart(ConnectorBroker broker, String topic, long start) {
        String expected = "%s-0 from %d to".formatted(topic, start);
        ConnectorBroker.await(
                () -> KafkaContent.of(broker.bootstrap(), topic).getFirst().startsWith(expected),
                () -> "retention does not reach " + expected);
    }

    @Test
    void aReturnThatLeavesANewTopicBehindNeedsForce() throws Exception {
        create("invoices", 1, Map.of());
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "invoices.*", "");
            awaitEqual(broker, "invoices");
            complete(broker, "promote", "{'reverse': true}");
            for (String topic : List.of("invoices-dlt", "invoices-empty", "unrelated")) {
                broker.topic(topic, 1);
            }
            broker.produce("invoices-dlt", "k", "failed");
            broker.produce("unrelated", "k", "v");

            assertThatThrownBy(() -> complete(broker, "revert", "{}"))
                    .hasMessageContaining("'invoices-dlt' was not copied from the source");
            broker.produce("invoices", "k", "still writable");
            assertThat(
                            complete(broker, "revert", "{'topics': ['invoices']}")
                                    .path("notes")
                                    .toString())
                    .contains("'invoices-dlt'");
            assertThatThrownBy(() -> complete(broker, "revert", "{}"))
                    .hasMessageContaining("'invoices-dlt'");
            assertThat(complete(broker, "revert", "{'force': true}").path("notes").toString())
                    .contains("'invoices-dlt'", "its records stay here: 1");
        }
    }

    /** Commits nine records, between aborted ones. */
    private static void transactHere(ConnectorBroker broker, String topic) throws Exception {
        try (var producer = producer(broker.bootstrap(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            for (int i = 0; i < 5; i++) {
                transact(producer, topic, 3, i % 2 == 0);
            }
        }
    }

    private static void awaitValues(ConnectorBroker broker, String topic) {
        ConnectorBroker.await(
                () -> values(kafka.bootstrap(), topic).equals(values(broker.bootstrap(), topic)),
                () -> topic + " is not copied back");
    }

    /** Returns the records of all partitions without their offsets. */
    private static List<String> values(String bootstrap, String topic) {
        return KafkaContent.of(bootstrap, topic).stream()
                .filter(it -> !it.startsWith(topic))
                .map(it -> it.split(" ", 2)[1])
                .toList();
    }

    private static List<Long> offsets(String bootstrap, String topic) {
        return KafkaContent.of(bootstrap, topic).stream()
                .skip(1)
                .map(it -> Long.valueOf(it.split(" ", 2)[0]))
                .toList();
    }
}
