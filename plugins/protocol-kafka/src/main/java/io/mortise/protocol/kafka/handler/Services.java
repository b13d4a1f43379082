// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.TransactionCoordinators;
import io.mortise.protocol.kafka.mapping.TopicIds;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.StartOffsets;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The broker services and settings that request handlers use.
 *
 * @param scheduler runs tasks that may block
 */
public record Services(
        Broker broker, Scheduler scheduler, Clock clock, StartOffsets starts, Settings settings) {
    /**
     * The offsets topic. It and the transaction state topic are the only internal topics that
     * clients can see.
     */
    public static final String OFFSETS_TOPIC = GroupCoordinators.OFFSETS_TOPIC;

    /**
     * The settings of the plugin.
     *
     * @param autoCreateTopics whether a metadata request may create a topic
     * @param all all settings, by their names in the descriptor
     */
    public record Settings(boolean autoCreateTopics, PluginConfig all) {}

    Topics topics() {
        return broker.topics();
    }

    /**
     * Returns the topic if it belongs to the client's tenant and is visible to Kafka clients,
     * otherwise null.
     */
    @Nullable Topic find(KafkaConnection connection, String name) {
        return visible(topics().find(tenant(connection), name), tenant(connection));
    }

    /**
     * Returns the topic if it belongs to the client's tenant and is visible to Kafka clients,
     * otherwise null.
     */
    @Nullable Topic find(KafkaConnection connection, TopicId id) {
        return visible(topics().find(id), tenant(connection));
    }

    /**
     * Returns the topic if it belongs to the client's tenant and is visible to Kafka clients,
     * otherwise null.
     */
    @Nullable Topic find(KafkaConnection connection, Uuid id) {
        return find(connection, TopicIds.mortise(id));
    }

    /** Finds a topic by name, or by id if the name is empty. */
    @Nullable Topic find(KafkaConnection connection, Uuid id, String name) {
        return name.isEmpty() ? find(connection, id) : find(connection, name);
    }

    static TenantId tenant(KafkaConnection connection) {
        return connection.identity().principal().tenant();
    }

    static boolean visible(Topic topic) {
        return !topic.internal()
                || topic.name().equals(OFFSETS_TOPIC)
                || topic.name().equals(TransactionCoordinators.STATE_TOPIC);
    }

    private static @Nullable Topic visible(@Nullable Topic topic, TenantId tenant) {
        return topic != null && topic.tenant().equals(tenant) && visible(topic) ? topic : null;
    }

    /**
     * Returns the partition count of a topic for which a client names none. Applications rely on
     * Kafka's default of one partition for the order of their records.
     */
    int defaultPartitions() {
        return topics().configuredPartitions().orElse(1);
    }
}
