// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A Kafka share group that reads uncommitted records and has a dead-letter topic. The record of an
 * aborted transaction waits for it. Since 0.5.0.
 */
final class KeptUncommittedShareGroup implements KeptFeature {
    private static final String TOPIC = "drafts";
    private static final String DEAD_LETTERS = "drafts.dead";
    private static final String GROUP = "editors";
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "share.auto.offset.reset", "earliest",
                    "share.assignment.interval.ms", "0",
                    "share.isolation.level", "read_uncommitted",
                    "errors.deadletterqueue.topic.name", DEAD_LETTERS,
                    "errors.deadletterqueue.copy.record.enable", "true");

    private final AdminClient http;
    private final KafkaClients kafka;

    KeptUncommittedShareGroup(BrokerProcess broker) {
        this.http = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() throws Exception {
        List.of(TOPIC, DEAD_LETTERS).forEach(http::createTopic);
        List<AlterConfigOp> changes =
                CONFIGS.entrySet().stream()
                        .map(config -> new ConfigEntry(config.getKey(), config.getValue()))
                        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                        .toList();
        try (Admin admin = kafka.admin()) {
            var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
            admin.incrementalAlterConfigs(Map.of(group, changes)).all().get();
        }
        abort("first");
        assertThat(consume(AcknowledgeType.ACCEPT)).containsExactly("first");
    }

    @Override
    public void fillMore() {
        abort("second");
    }

    @Override
    public void check() {
        assertThat(consume(AcknowledgeType.REJECT)).containsExactly("second");
        assertThat(kafka.committedThrough(DEAD_LETTERS, "second")).containsExactly("second");
    }

    @Override
    public void checkAgain() {
        abort("third");
        assertThat(consume(AcknowledgeType.ACCEPT)).containsExactly("third");
    }

    private void abort(String value) {
        try (var producer = kafka.producer(Map.of("transactional.id", TOPIC))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, value));
            producer.flush();
            producer.abortTransaction();
        }
    }

    /** Acknowledges the records of the first poll that has any, and returns their values. */
    private List<String> consume(AcknowledgeType type) {
        Map<String, Object> config =
                kafka.config(Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit"));
        List<String> values = new ArrayList<>();
        try (var member =
                new KafkaShareConsumer<>(
                        config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(TOPIC));
            Await.until(
                    "a record of " + TOPIC,
                    () -> {
                        for (ConsumerRecord<String, String> record :
                                member.poll(KafkaClients.POLL)) {
                            values.add(record.value());
                            member.acknowledge(record, type);
                        }
                        return !values.isEmpty();
                    });
            assertThat(member.commitSync().values())
                    .allSatisfy(error -> assertThat(error).isEmpty());
        }
        return values;
    }
}
