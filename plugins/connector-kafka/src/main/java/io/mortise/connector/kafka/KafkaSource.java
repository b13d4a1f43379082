// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Reads records from topics of a remote Kafka cluster. */
final class KafkaSource extends KafkaReader {
    static final String CONSUMER = "consumer";
    static final String TOPICS = "source.topics";
    static final String PATTERN = "source.topics.pattern";
    static final String TOPIC = "topic";
    static final String PARTITION = "partition";
    static final String CONFIGS = "topic.configs";
    static final String BEGIN = "begin";
    static final String MAX_AGE = "max.age.ms";

    private static final Set<String> DECIDED =
            Set.of(
                    "group.id",
                    "enable.auto.commit",
                    "auto.offset.reset",
                    "key.deserializer",
                    "value.deserializer");

    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Reads records from topics of another Kafka cluster.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>();
        settings.add(Setting.list(TOPICS, "Comma-separated remote topics to read.").in("Records"));
        settings.add(
                Setting.text(
                                PATTERN,
                                "A regular expression that selects remote topics by their whole"
                                        + " name.")
                        .in("Records"));
        settings.add(
                Setting.text(TOPIC, "The local topic; ${topic} is the remote topic name.")
                        .orElse("${topic}")
                        .in("Records"));
        settings.add(
                Setting.text(
                                PARTITION,
                                "Whether to partition by key or keep the remote partition number."
                                        + " With the latter, a new topic gets the remote topic's"
                                        + " partitions.")
                        .oneOf("key", "same")
                        .orElse("key")
                        .in("Records"));
        settings.add(
                Setting.text(
                                CONFIGS,
                                "What a new topic adopts from the remote one: a longer retention,"
                                        + " or also its compaction and max.message.bytes.")
                        .oneOf("retention", "all")
                        .orElse("retention")
                        .in("Records"));
        settings.add(
                Setting.text(
                                BEGIN,
                                "Whether the first start reads existing records (earliest) or only "
                                        + "new ones (latest).")
                        .oneOf("earliest", "latest")
                        .orElse("earliest")
                        .in("Records"));
        settings.add(
                Setting.integer(
                                MAX_AGE,
                                "Skips records whose timestamp is older than this; 0 for no limit."
                                        + " Their number is logged.")
                        .between(0, Long.MAX_VALUE)
                        .orElse("0")
                        .in("Records"));
        settings.add(Bridge.NAME.in("Records"));
        settings.addAll(Cluster.settings(CONSUMER));
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return faults(settings);
    }

    /** Validates the settings of the consumer and the selection of topics. */
    static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults =
                Cluster.faults(
                        settings,
                        CONSUMER,
                        DECIDED,
                        () -> {
                            Map<String, Object> config = Cluster.config(settings, CONSUMER);
                            config.put("key.deserializer", ByteArrayDeserializer.class);
                            config.put("value.deserializer", ByteArrayDeserializer.class);
                            new ConsumerConfig(config);
                        });
        if (settings.list(TOPICS).isEmpty() == settings.text(PATTERN).isBlank()) {
            faults.add(new SettingFault(TOPICS, "either this or " + PATTERN + " must be given"));
        }
        try {
            Pattern.compile(settings.text(PATTERN));
        } catch (PatternSyntaxException e) {
            faults.add(
                    new SettingFault(
                            PATTERN, "is not a valid regular expression: " + e.getDescription()));
        }
        return faults;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new KafkaSourceTask(context);
    }
}
