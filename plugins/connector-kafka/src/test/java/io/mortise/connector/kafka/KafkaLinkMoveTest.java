// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Promotes topics that are linked from Apache Kafka or another broker, and returns them. */
@Tag("system")
@Tag("no-rerun")
class KafkaLinkMoveTest extends LinkFixture {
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
            awaitWarning(broker, "-t p.empty -p 0 -o 0 -e");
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
            commit(local, "foreign", "r.ledger", 12);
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

            assertThat(complete(broker, "revert", "{}").path("notes").toString())
                    .contains("get no offsets in the source: 1");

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
            broker.request("DELETE", "/topics/r.ledger", null);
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
                broker.connector(
                        "old",
                        PLUGIN,
                        "",
                        settings("back|lost", ", \"source.groups\": \"g*\"")
                                .replace(kafka.bootstrap(), first.bootstrap()));
                broker.awaitState("old", "RUNNING");
                complete(broker, "promote", "{'topics': ['back']}");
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
            broker.produce("lost", "k", "new");
            assertThat(committed(local, "g.ahead", "lost").offset())
                    .isEqualTo(offsets(broker.bootstrap(), "lost").getLast());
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

    private static void commit(Admin admin, String group, String topic, long offset)
            throws Exception {
        admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(
                                new TopicPartition(topic, 0),
                                new OffsetAndMetadata(offset, "at " + offset)))
                .all()
                .get();
    }

    private static OffsetAndMetadata committed(Admin admin, String group, String topic)
            throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0));
    }
}
