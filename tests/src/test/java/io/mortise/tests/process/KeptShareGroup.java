// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A Kafka share group with its configs. It has acknowledged some records of a transaction and
 * released another, so its queue is positioned within that transaction. Since 0.4.0.
 */
final class KeptShareGroup implements KeptFeature {
    private static final String TOPIC = "parcels";
    private static final ConfigResource GROUP =
            new ConfigResource(ConfigResource.Type.GROUP, "couriers");
    private static final Set<String> ACCEPTED = Set.of("0", "1", "3");
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "share.auto.offset.reset", "earliest",
                    "share.assignment.interval.ms", "0",
                    "share.delivery.count.limit", "9",
                    "share.partition.max.record.locks", "150");

    private final BrokerProcess broker;
    private final KafkaClients kafka;

    KeptShareGroup(BrokerProcess broker) {
        this.broker = broker;
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() throws Exception {
        new AdminClient(broker).createTopic(TOPIC);
        List<AlterConfigOp> changes =
                CONFIGS.entrySet().stream()
                        .map(config -> new ConfigEntry(config.getKey(), config.getValue()))
                        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                        .toList();
        try (Admin admin = kafka.admin()) {
            admin.incrementalAlterConfigs(Map.of(GROUP, changes)).all().get();
        }
        kafka.commit(TOPIC, "0", "1", "2", "3", "4", "5");
    }

    @Override
    public void fillMore() {
        consume(ACCEPTED);
    }

    @Override
    public void check() throws Exception {
        try (Admin admin = kafka.admin()) {
            Config stored = admin.describeConfigs(List.of(GROUP)).all().get().get(GROUP);
            CONFIGS.forEach(
                    (key, value) -> assertThat(stored.get(key).value()).as(key).isEqualTo(value));
        }
        List<ConsumerRecord<String, String>> records = consume(Set.of("2", "4", "5"));
        assertThat(records)
                .extracting(ConsumerRecord::value)
                .containsExactlyInAnyOrder("2", "4", "5");
        assertThat(records)
                .filteredOn(record -> record.value().equals("2"))
                .allSatisfy(
                        released ->
                                assertThat(released.deliveryCount().orElseThrow())
                                        .isGreaterThan((short) 1));
    }

    @Override
    public void checkAgain() {
        kafka.commit(TOPIC, "6");
        assertThat(consume(Set.of("6"))).extracting(ConsumerRecord::value).containsExactly("6");
    }

    /** Polls until the given values are accepted, releases any others, and returns all records. */
    private List<ConsumerRecord<String, String>> consume(Set<String> accept) {
        Map<String, Object> config =
                kafka.config(
                        Map.of(
                                "group.id",
                                GROUP.name(),
                                "share.acknowledgement.mode",
                                "explicit",
                                "max.poll.records",
                                4));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var member =
                new KafkaShareConsumer<>(
                        config, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(TOPIC));
            Await.until(
                    "the records " + accept,
                    () -> {
                        for (ConsumerRecord<String, String> record :
                                member.poll(KafkaClients.POLL)) {
                            records.add(record);
                            member.acknowledge(
                                    record,
                                    accept.contains(record.value())
                                            ? AcknowledgeType.ACCEPT
                                            : AcknowledgeType.RELEASE);
                        }
                        assertThat(member.commitSync().values())
                                .allSatisfy(error -> assertThat(error).isEmpty());
                        return records.stream()
                                .map(ConsumerRecord::value)
                                .toList()
                                .containsAll(accept);
                    });
        }
        return records;
    }
}
