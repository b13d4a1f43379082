// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Topics.ConfigKey;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Presents the broker's settings under the names of Kafka's {@code server.properties}. */
final class BrokerConfigs {
    private static final String PLUGIN = "plugins.protocol-kafka";

    /** Maps each topic config to the Kafka broker config that provides its default. */
    private static final Map<String, String> OF_TOPICS =
            Map.ofEntries(
                    Map.entry("cleanup.policy", "log.cleanup.policy"),
                    Map.entry("compression.type", "compression.type"),
                    Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
                    Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
                    Map.entry("max.message.bytes", "message.max.bytes"),
                    Map.entry(
                            "message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
                    Map.entry(
                            "message.timestamp.before.max.ms",
                            "log.message.timestamp.before.max.ms"),
                    Map.entry("message.timestamp.type", "log.message.timestamp.type"),
                    Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
                    Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
                    Map.entry("min.insync.replicas", "min.insync.replicas"),
                    Map.entry("retention.bytes", "log.retention.bytes"),
                    Map.entry("retention.ms", "log.retention.ms"),
                    Map.entry("segment.bytes", "log.segment.bytes"),
                    Map.entry("segment.ms", "log.roll.ms"),
                    Map.entry("unclean.leader.election.enable", "unclean.leader.election.enable"));

    /** Maps plugin settings to their Kafka names where the names differ. */
    private static final Map<String, String> RENAMED =
            Map.of(
                    "auto.create.topics", "auto.create.topics.enable",
                    "groups.partitions", "offsets.topic.num.partitions",
                    "request.max.bytes", "socket.request.max.bytes");

    /**
     * Matches the plugin settings that have Kafka's names. Apart from renamed ones, other settings
     * are hidden because they may be secrets.
     */
    private static final Pattern AS_IN_KAFKA =
            Pattern.compile(
                    "(connections|group|max\\.incremental|offsets|producer|share|socket"
                            + "|transaction|transactional)\\..*");

    private static final String ALL_NODES = "Every node stores every partition.";

    private BrokerConfigs() {}

    /**
     * Returns all broker configs, sorted by name. Accesses the file system, so it must not run on
     * an event loop.
     */
    static List<ConfigKey> all(Services services) {
        List<ConfigKey> configs = new ArrayList<>(ofNode(services));
        for (ConfigKey key : services.topics().configKeys()) {
            String name = OF_TOPICS.get(key.name());
            if (name != null) {
                configs.add(new ConfigKey(name, key.type(), key.defaultValue(), key.doc()));
            }
        }
        for (var setting : services.settings().all().values().entrySet()) {
            String name = kafkaName(setting.getKey());
            if (name != null) {
                String doc = "The setting " + setting.getKey() + " of " + PLUGIN + ".";
                configs.add(new ConfigKey(name, type(setting.getValue()), setting.getValue(), doc));
            }
        }
        configs.sort(Comparator.comparing(ConfigKey::name));
        return configs;
    }

    private static List<ConfigKey> ofNode(Services services) {
        Broker broker = services.broker();
        String id = Integer.toString(broker.self().id());
        String replicas = Integer.toString(broker.replicas().all().size());
        String partitions = Integer.toString(services.defaultPartitions());
        String directories =
                broker.logDirectories().stream()
                        .map(Broker.LogDirectory::path)
                        .collect(Collectors.joining(","));
        return List.of(
                new ConfigKey("broker.id", "int", id, "The id of this node."),
                new ConfigKey("node.id", "int", id, "The id of this node."),
                new ConfigKey(
                        "advertised.listeners",
                        "list",
                        listeners(broker),
                        "The advertised address of each Kafka listener, by listener name."),
                new ConfigKey(
                        "log.dirs",
                        "list",
                        directories,
                        "The log directories of all storage engines."),
                new ConfigKey("delete.topic.enable", "boolean", "true", "Always."),
                new ConfigKey("default.replication.factor", "int", replicas, ALL_NODES),
                new ConfigKey("offsets.topic.replication.factor", "int", replicas, ALL_NODES),
                new ConfigKey(
                        "num.partitions",
                        "int",
                        partitions,
                        "The default partition count of a new topic. Set by "
                                + "topics.defaults.partitions."));
    }

    private static String listeners(Broker broker) {
        List<String> listeners = new ArrayList<>();
        for (Broker.Endpoint it : broker.self().endpoints()) {
            if (broker.protocolOf(it.listener()).equals("kafka")) {
                String host = it.host().contains(":") ? "[" + it.host() + "]" : it.host();
                listeners.add(
                        it.listener().toUpperCase(Locale.ROOT) + "://" + host + ":" + it.port());
            }
        }
        return String.join(",", listeners);
    }

    private static @Nullable String kafkaName(String setting) {
        return AS_IN_KAFKA.matcher(setting).matches() ? setting : RENAMED.get(setting);
    }

    private static String type(String value) {
        if (value.equals("true") || value.equals("false")) {
            return "boolean";
        }
        try {
            long number = Long.parseLong(value);
            return number == (int) number ? "int" : "long";
        } catch (NumberFormatException e) {
            return "string";
        }
    }

    /** Returns the error message for a client that tries to set the given broker config. */
    static String whyReadOnly(Services services, String name) {
        String refusal = "broker config '" + name + "' cannot be set while Mortise runs: ";
        if (name.equals("num.partitions")) {
            return refusal + "set topics.defaults.partitions in mortise.yaml";
        }
        for (var topicConfig : OF_TOPICS.entrySet()) {
            if (topicConfig.getValue().equals(name)) {
                return refusal
                        + "set "
                        + topicConfig.getKey()
                        + " on a topic, or under topics.defaults in mortise.yaml";
            }
        }
        for (String setting : services.settings().all().values().keySet()) {
            if (name.equals(kafkaName(setting))) {
                return refusal + "set " + setting + " under " + PLUGIN + " in mortise.yaml";
            }
        }
        boolean single = services.broker().replicas().all().size() == 1;
        if (name.endsWith(".replication.factor")) {
            return refusal
                    + (single
                            ? "a partition has one replica"
                            : "every node stores every partition");
        }
        return name.contains(".throttled.") || name.startsWith("replica.")
                ? refusal
                        + (single
                                ? "a partition has one replica, so there is no replication to"
                                        + " throttle"
                                : "replication is not throttled")
                : refusal + "configure the broker in mortise.yaml";
    }
}
