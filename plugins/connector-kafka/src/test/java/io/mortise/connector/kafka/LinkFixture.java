// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.KafkaContent;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An Apache Kafka for each test class of links, and helpers for the link "old" from it. */
abstract class LinkFixture {
    static final String PLUGIN = "connector-kafka";

    static ApacheKafka kafka;
    static Admin source;

    /** The address at which clients log in with SCRAM, and need ACLs. */
    static String secured;

    private static int controllerPort;

    @TempDir Path data;

    @BeforeAll
    static void start() throws Exception {
        int port = FreePorts.next();
        controllerPort = FreePorts.next();
        secured = "127.0.0.1:" + FreePorts.next();
        kafka =
                new ApacheKafka(
                        port,
                        """
                        log.retention.hours=2160
                        log.cleaner.backoff.ms=200
                        log.cleaner.dedupe.buffer.size=8388608
                        transaction.state.log.num.partitions=1
                        listeners=PLAINTEXT://127.0.0.1:%1$d,SASL_PLAINTEXT://%2$s,CONTROLLER://127.0.0.1:%3$d
                        advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,SASL_PLAINTEXT://%2$s
                        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
                        controller.quorum.voters=1@127.0.0.1:%3$d
                        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                        super.users=User:ANONYMOUS
                        sasl.enabled.mechanisms=SCRAM-SHA-256
                        listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
                        """
                                .formatted(port, secured, controllerPort));
        source = admin(kafka.bootstrap());
    }

    /** Adds a broker with the id 2 to the source. */
    static ApacheKafka startSecondNode() throws Exception {
        int port = FreePorts.next();
        return new ApacheKafka(
                port,
                """
                process.roles=broker
                node.id=2
                listeners=PLAINTEXT://127.0.0.1:%d
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
                controller.quorum.voters=1@127.0.0.1:%d
                """
                        .formatted(port, controllerPort));
    }

    @AfterAll
    static void stop() throws Exception {
        source.close();
        kafka.close();
    }

    static String settings(String pattern, String more) {
        return """
        {"type": "link", "bootstrap.servers": "%s", "source.topics.pattern": "%s"%s}
        """
                .formatted(kafka.bootstrap(), pattern, more);
    }

    static void link(ConnectorBroker broker, String pattern, String more) throws Exception {
        broker.connector("old", PLUGIN, "", settings(pattern, more));
    }

    static void update(ConnectorBroker broker, String settings) throws Exception {
        broker.request("PATCH", "/connectors/old", "{\"settings\": {" + settings + "}}");
    }

    /** Waits until a copy equals its source, and returns the content. */
    static List<String> awaitEqual(ConnectorBroker broker, String topic) throws Exception {
        List<String> copy = new ArrayList<>();
        var status = new StringBuilder();
        ConnectorBroker.await(
                () -> {
                    status.replace(0, status.length(), broker.status("old").toString());
                    copy.clear();
                    copy.addAll(KafkaContent.of(broker.bootstrap(), topic));
                    return !copy.isEmpty()
                            && copy.equals(KafkaContent.of(kafka.bootstrap(), topic));
                },
                () -> topic + " differs: " + copy.stream().limit(5).toList() + ", " + status);
        return copy;
    }

    static void awaitWarning(ConnectorBroker broker, String text) {
        var status = new StringBuilder();
        ConnectorBroker.await(
                () -> {
                    status.replace(0, status.length(), broker.status("old").toString());
                    return status.indexOf(text) >= 0;
                },
                () -> "no '" + text + "' in " + status);
    }

    static String config(ConnectorBroker broker, String topic, String name) throws Exception {
        return broker.request("GET", "/topics/" + topic, null).path("configs").path(name).asText();
    }

    static Admin admin(String bootstrap) {
        return Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap));
    }

    static void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        source.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
    }

    static void alter(String topic, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        source.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                List.of(change)))
                .all()
                .get();
    }

    static void trim(String topic, long offset) throws Exception {
        source.deleteRecords(
                        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    static void write(String topic, int count) throws Exception {
        try (var producer = producer(kafka.bootstrap(), Map.of())) {
            send(producer, topic, count);
        }
    }

    /** Sends records with seven different keys. */
    static void send(KafkaProducer<String, String> producer, String topic, int count)
            throws Exception {
        List<Future<?>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var record = new ProducerRecord<>(topic, "k" + i % 7, UUID.randomUUID().toString());
            record.headers().add("n", new byte[] {(byte) i});
            results.add(producer.send(record));
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    /** Commits 60 records, between and before aborted ones. */
    static void writeTransactions(String topic) throws Exception {
        try (var producer = producer(kafka.bootstrap(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            for (int i = 0; i < 7; i++) {
                transact(producer, topic, 20, i % 2 == 1);
            }
        }
    }

    static void transact(
            KafkaProducer<String, String> producer, String topic, int count, boolean commit)
            throws Exception {
        producer.beginTransaction();
        send(producer, topic, count);
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    /** Verifies the link, and returns the finished report. */
    static JsonNode verify(ConnectorBroker broker, String... topics) throws Exception {
        String names = Stream.of(topics).map(it -> '"' + it + '"').collect(Collectors.joining(","));
        String path = "/connectors/old/verification";
        broker.request("POST", path, "{\"topics\": [" + names + "]}");
        ConnectorBroker.await(
                () -> !broker.request("GET", path, null).path("state").asText().equals("RUNNING"),
                () -> "the verification does not end");
        return broker.request("GET", path, null);
    }

    /** Repeats a promotion or a return until it is done. The body has single quotes. */
    static JsonNode complete(ConnectorBroker broker, String action, String body) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        JsonNode progress;
        do {
            progress = broker.request("POST", "/connectors/old/" + action, body.replace('\'', '"'));
        } while (!progress.path("done").asBoolean() && System.nanoTime() < deadline);
        assertThat(progress.path("waiting").asText()).as("%s", broker.status("old")).isEmpty();
        return progress;
    }

    /** Previews a promotion or a return, and completes it with the bounds of that preview. */
    static JsonNode confirm(ConnectorBroker broker, String action, String body) throws Exception {
        String members = body.equals("{}") ? "{" : body.substring(0, body.length() - 1) + ", ";
        JsonNode preview =
                broker.request(
                        "POST",
                        "/connectors/old/" + action,
                        (members + "'preview': true}").replace('\'', '"'));
        return complete(broker, action, members + "'bounds': " + preview.at("/loss/bounds") + "}");
    }

    static void commit(Admin admin, String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(
                                new TopicPartition(topic, 0),
                                new OffsetAndMetadata(offset, "at " + offset)))
                .all()
                .get();
    }

    static OffsetAndMetadata committed(Admin admin, String group, String topic) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0));
    }
}
