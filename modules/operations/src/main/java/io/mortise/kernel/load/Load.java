// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;

import java.util.List;
import java.util.Map;

/** The results of {@link LoadSampler}, which the administration reads. Thread-safe. */
public final class Load {
    private final LoadBoard topics;
    private final LoadBoard queues;
    private final LoadBoard groups;
    private final LoadBoard clients;
    private final ReaderRates groupsByTopic = new ReaderRates();
    private final ReaderRates connectorsByTopic = new ReaderRates();
    private final WriterRates writingConnectors = new WriterRates();
    private volatile Map<TopicId, TopicTraffic> traffic = Map.of();

    public Load(BrokerMetrics metrics) {
        this.topics = new LoadBoard(LoadKind.TOPIC, metrics);
        this.queues = new LoadBoard(LoadKind.QUEUE, metrics);
        this.groups = new LoadBoard(LoadKind.CONSUMER_GROUP, metrics);
        this.clients = new LoadBoard(LoadKind.CLIENT, metrics);
    }

    /** Returns the name of a connection on the board of {@link #clients}. */
    public static String clientName(String pluginId, String address) {
        return pluginId + " " + address;
    }

    public LoadBoard topics() {
        return topics;
    }

    public LoadBoard queues() {
        return queues;
    }

    public LoadBoard groups() {
        return groups;
    }

    public LoadBoard clients() {
        return clients;
    }

    public ReaderRates groupsByTopic() {
        return groupsByTopic;
    }

    public ReaderRates connectorsByTopic() {
        return connectorsByTopic;
    }

    public WriterRates writingConnectors() {
        return writingConnectors;
    }

    public TopicTraffic trafficOf(Topic topic) {
        return traffic.getOrDefault(topic.id(), new TopicTraffic(List.of(), 1));
    }

    void replaceTraffic(Map<TopicId, TopicTraffic> sampled) {
        traffic = sampled;
    }
}
