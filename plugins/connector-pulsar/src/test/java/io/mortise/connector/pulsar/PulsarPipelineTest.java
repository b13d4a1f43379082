// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Records to Pulsar and back, each once, though broker and Pulsar are started again. */
@Tag("system")
class PulsarPipelineTest {
    @RegisterExtension
    static final SharedServer<PulsarServer> PULSAR =
            new SharedServer<>(PulsarServer.class, PulsarServer::new);

    private final PulsarServer pulsar = PULSAR.server();

    @TempDir private Path data;

    @Test
    void recordsGoToPulsarOnce() throws Exception {
        String settings =
                "{\"service.url\": \"%s\", \"deduplication\": true}".formatted(pulsar.url());
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.topic("orders", 2);
            broker.connector("out", "connector-pulsar", "orders", settings);
            for (int i = 0; i < 100; i++) {
                broker.produce("orders", "key-" + i, "{\"id\": " + i + "}");
            }
            broker.publish("orders/tea", "{\"id\": 100}");
            assertThat(values("orders", 101)).hasSize(101).doesNotHaveDuplicates();
            pulsar.stop();
            broker.produce("orders", "late", "{\"id\": 101}");
            broker.awaitState("out", "RETRYING");
            pulsar.startAgain();
            assertThat(values("orders", 102)).hasSize(102).contains("late={\"id\": 101}");
        }
    }

    @Test
    void eachKeyReachesOneConsumerOfAKeySharedSubscription() throws Exception {
        int count = 300;
        Map<String, Set<String>> consumersByKey = new ConcurrentHashMap<>();
        var missing = new CountDownLatch(count);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar");
                PulsarClient client = PulsarClient.builder().serviceUrl(pulsar.url()).build()) {
            broker.topic("keys", 1);
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String key = "device-" + i / 2 % 20;
                broker.produce("keys", key, Integer.toString(i));
                sent.add(key + "=" + i);
            }
            for (String name : List.of("a", "b", "c")) {
                client.newConsumer()
                        .topic("keys")
                        .subscriptionName("shared")
                        .subscriptionType(SubscriptionType.Key_Shared)
                        .messageListener(
                                (_, message) -> {
                                    consumersByKey
                                            .computeIfAbsent(
                                                    message.getKey(),
                                                    _ -> ConcurrentHashMap.newKeySet())
                                            .add(name);
                                    missing.countDown();
                                })
                        .subscribe();
            }
            broker.connector(
                    "out",
                    "connector-pulsar",
                    "keys",
                    "{\"service.url\": \"%s\"}".formatted(pulsar.url()));

            assertThat(missing.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(consumersByKey.values()).allSatisfy(it -> assertThat(it).hasSize(1));
            assertThat(Set.copyOf(consumersByKey.values())).hasSizeGreaterThan(1);
            assertThat(byKey(values("keys", count))).isEqualTo(byKey(sent));
        }
    }

    @Test
    void messagesOfPulsarComeOnce() throws Exception {
        String settings =
                "{\"type\": \"source\", \"service.url\": \"%s\", \"pulsar.topics\": \"sensors\"}"
                        .formatted(pulsar.url());
        send("sensors", 0, 50);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.connector("in", "connector-pulsar", "sensors", settings);
            broker.read("sensors", 50);
        }
        send("sensors", 50, 100);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            List<ConsumerRecord<String, String>> records = broker.read("sensors", 100);
            assertThat(records).extracting(ConsumerRecord::value).doesNotHaveDuplicates();
            assertThat(records)
                    .allSatisfy(it -> assertThat(it.key()).isEqualTo("device-" + it.value()))
                    .allSatisfy(
                            it ->
                                    assertThat(it.headers().lastHeader("unit").value())
                                            .containsExactly('C'));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void aTopicThatIsMadeAnewIsNotDroppedAsRepeats(String deduplication) throws Exception {
        String topic = "anew-" + deduplication;
        String settings =
                "{\"service.url\": \"%s\", \"deduplication\": %s}"
                        .formatted(pulsar.url(), deduplication);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.topic(topic, 1);
            broker.connector("out", "connector-pulsar", topic, settings);
            broker.publish(topic + "/k", "old");
            assertThat(values(topic, 1)).containsExactly("k=old");
            Topics topics = broker.broker().broker().topics();
            topics.delete(topics.find(TenantId.DEFAULT, topic).id()).toCompletableFuture().join();
            broker.topic(topic, 1);
            broker.produce(topic, "k", "new");
            assertThat(values(topic, 2)).containsExactly("k=old", "k=new");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOpenTransactionHoldsBackOnlyASinkWithDeduplication(boolean deduplication)
            throws Exception {
        String topic = "open-" + deduplication;
        String settings =
                "{\"service.url\": \"%s\", \"deduplication\": %s}"
                        .formatted(pulsar.url(), deduplication);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.topic(topic, 1);
            broker.publish(topic + "/k", "first");
            try (var producer = broker.beginTransaction(topic, "k", "open", 600_000)) {
                broker.publish(topic + "/k", "plain");
                broker.connector("out", "connector-pulsar", topic, settings);
                List<String> meanwhile =
                        deduplication ? List.of("k=first") : List.of("k=first", "k=plain");
                assertThat(values(topic, meanwhile.size())).isEqualTo(meanwhile);

                producer.commitTransaction();
            }
            assertThat(values(topic, 3))
                    .isEqualTo(
                            deduplication
                                    ? List.of("k=first", "k=open", "k=plain")
                                    : List.of("k=first", "k=plain", "k=open"));
        }
    }

    @Test
    void partitionsThatAreAddedAreRead() throws Exception {
        String settings =
                "{\"type\": \"source\", \"service.url\": \"%s\", \"pulsar.topics\": \"grows\"}"
                        .formatted(pulsar.url());
        pulsar.partitions("PUT", "grows", 1);
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.topic("grows", 1);
            broker.connector("in", "connector-pulsar", "grows", settings);
            broker.awaitState("in", "RUNNING");
            pulsar.partitions("POST", "grows", 2);
            send("grows", 0, 10);
            assertThat(broker.read("grows", 10))
                    .extracting(ConsumerRecord::value)
                    .doesNotHaveDuplicates();
        }
    }

    private void send(String topic, int from, int to) throws Exception {
        try (PulsarClient client = PulsarClient.builder().serviceUrl(pulsar.url()).build();
                Producer<byte[]> producer = client.newProducer().topic(topic).create()) {
            for (int i = from; i < to; i++) {
                producer.newMessage()
                        .key("device-" + i)
                        .property("unit", "C")
                        .value(Integer.toString(i).getBytes(UTF_8))
                        .send();
            }
        }
    }

    private List<String> values(String topic, int count) throws Exception {
        List<String> values = new ArrayList<>();
        try (PulsarClient client = PulsarClient.builder().serviceUrl(pulsar.url()).build();
                Reader<byte[]> reader =
                        client.newReader(Schema.BYTES)
                                .topic(topic)
                                .startMessageId(MessageId.earliest)
                                .create()) {
            Message<byte[]> next = reader.readNext(30, TimeUnit.SECONDS);
            while (next != null) {
                values.add(next.getKey() + "=" + new String(next.getValue(), UTF_8));
                next = reader.readNext(values.size() < count ? 30_000 : 300, TimeUnit.MILLISECONDS);
            }
        }
        return values;
    }

    @Test
    void twoBrokersWithTheSameConnectorBothGetEveryMessage(@TempDir Path other) throws Exception {
        String settings =
                "{\"type\": \"source\", \"service.url\": \"%s\", \"pulsar.topics\": \"sites\"}"
                        .formatted(pulsar.url());
        send("sites", 0, 3);
        try (ConnectorBroker first = ConnectorBroker.start(data, "connector-pulsar");
                ConnectorBroker second = ConnectorBroker.start(other, "connector-pulsar")) {
            for (ConnectorBroker site : List.of(first, second)) {
                site.topic("sites", 1);
                site.connector("in", "connector-pulsar", "sites", settings);
                assertThat(site.read("sites", 3)).hasSize(3);
            }
        }
    }

    private static Map<String, List<String>> byKey(List<String> messages) {
        return messages.stream().collect(groupingBy(it -> it.substring(0, it.indexOf('='))));
    }

    @Test
    void alternatingKeysAreBatchedUnlessTheirOrderIsWanted() throws Exception {
        int count = 300;
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar");
                PulsarClient client = PulsarClient.builder().serviceUrl(pulsar.url()).build();
                var consumer =
                        client.newConsumer().topic("mixed").subscriptionName("s").subscribe()) {
            broker.topic("mixed", 1);
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                broker.produce("mixed", "device-" + i % 5, Integer.toString(i));
                sent.add("device-" + i % 5 + "=" + i);
            }
            broker.connector(
                    "out",
                    "connector-pulsar",
                    "mixed",
                    "{\"service.url\": \"%s\"}".formatted(pulsar.url()));
            Set<Long> entries = new HashSet<>();
            for (int i = 0; i < count; i++) {
                var message = consumer.receive(60, TimeUnit.SECONDS);
                entries.add(((MessageIdAdv) message.getMessageId()).getEntryId());
            }
            assertThat(entries).hasSizeLessThan(count);

            broker.connector(
                    "ordered",
                    "connector-pulsar",
                    "mixed",
"""
{"service.url": "%s", "pulsar.topic": "ordered", "batch.by.key": false}
"""
                            .formatted(pulsar.url()));
            assertThat(values("ordered", count)).isEqualTo(sent);
        }
    }

    @Test
    void recordsAtReusedOffsetsAreNotDroppedAsDuplicates(@TempDir Path other) throws Exception {
        Path backup = other.resolve("backup");
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.topic("reused", 1);
            broker.connector(
                    "out",
                    "connector-pulsar",
                    "reused",
                    "{\"service.url\": \"%s\", \"deduplication\": true}".formatted(pulsar.url()));
            broker.produce("reused", "k", "kept");
            assertThat(values("reused", 1)).hasSize(1);
            broker.backup(backup);
            broker.produce("reused", "k", "lost");
            assertThat(values("reused", 2)).hasSize(2);
        }
        List<String> expected = new ArrayList<>(List.of("k=kept", "k=lost"));
        for (String restore : List.of("first", "second")) {
            try (var broker =
                    ConnectorBroker.restore(backup, other.resolve(restore), "connector-pulsar")) {
                broker.produce("reused", "k", restore);
                expected.add("k=" + restore);
                assertThat(values("reused", expected.size())).isEqualTo(expected);
            }
        }
    }
}
