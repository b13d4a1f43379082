// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes records to a remote Kafka cluster, by default in transactions with their positions. */
final class KafkaSink implements SinkConnector {
    static final String PRODUCER = "producer";
    static final String TOPIC = "topic";
    static final String PARTITION = "partition";
    static final String TRANSACTIONS = "transactions";
    static final String POSITIONS = "positions.topic";
    static final String RATE = "bytes.per.second";

    private static final Set<String> DECIDED =
            Set.of(
                    "transactional.id",
                    "enable.idempotence",
                    "acks",
                    "key.serializer",
                    "value.serializer");

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records to topics of another Kafka cluster.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>(Cluster.settings(PRODUCER));
        settings.add(
                Setting.text(TOPIC, "The remote topic; ${topic} is the local topic name.")
                        .orElse("${topic}")
                        .in("Records"));
        settings.add(
                Setting.text(
                                PARTITION,
                                "Whether to partition by key or keep the local partition number."
                                        + " The latter needs equal partition counts.")
                        .oneOf("key", "same")
                        .orElse("key")
                        .in("Records"));
        settings.add(
                Setting.flag(
                                TRANSACTIONS,
                                "Whether to use transactions for exactly-once delivery. Set to"
                                        + " false if the cluster does not support them. Delivery is"
                                        + " then at least once.")
                        .orElse("true")
                        .in("Records"));
        settings.add(
                Setting.text(
                                POSITIONS,
                                "The remote topic that stores the connector's positions. The"
                                        + " connector creates it with compaction.")
                        .orElse("mortise-positions")
                        .in("Advanced"));
        settings.add(
                Setting.integer(
                                RATE,
                                "The highest average rate of keys, values and headers, before"
                                    + " compression; 0 for no limit. Tasks get equal shares, and"
                                    + " send up to 4 s of theirs at once.")
                        .between(0, Integer.MAX_VALUE)
                        .orElse("0")
                        .in("Advanced"));
        settings.add(Bridge.NAME.in("Records"));
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return Cluster.faults(
                settings,
                PRODUCER,
                DECIDED,
                () -> {
                    Map<String, Object> config = Cluster.config(settings, PRODUCER);
                    config.put("key.serializer", ByteArraySerializer.class);
                    config.put("value.serializer", ByteArraySerializer.class);
                    new ProducerConfig(config);
                });
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return settings.flag(TRANSACTIONS) ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return settings.flag(TRANSACTIONS);
    }

    @Override
    public boolean acceptsReusedOffsets(Settings settings) {
        return true;
    }

    @Override
    public void test(TaskContext context) throws Exception {
        Cluster.test(context.settings(), PRODUCER);
    }

    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return settings.flag(TRANSACTIONS);
    }

    @Override
    public boolean forwardsMessages(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new KafkaSinkTask(context);
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ANY_NODES;
    }
}
