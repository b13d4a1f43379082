// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The runtime's implementation of {@link TaskContext}. */
public final class HostedTaskContext implements TaskContext {
    private final TaskGroup group;
    private final int index;
    private final long epoch;
    private final String brokerId;
    private final Map<String, String> qualifiedTopics = new ConcurrentHashMap<>();
    private volatile Map<SinkPartition, LogBranches> branches = Map.of();
    private volatile @Nullable Output output;

    /** Creates a context. With an empty {@code brokerId}, names are not qualified. */
    public HostedTaskContext(TaskGroup group, int index, long epoch, String brokerId) {
        this.group = group;
        this.index = index;
        this.epoch = epoch;
        this.brokerId = brokerId;
    }

    /** Records the ids of the topics that the task reads from now on. */
    void reads(List<SinkReader> readers) {
        qualifiedTopics.clear();
        readers.forEach(reader -> qualify(reader.partition().topic()));
    }

    /** Records the id of one topic. */
    void qualify(Topic topic) {
        qualifiedTopics.put(topic.name(), topic.name() + "@" + BrokerIdentity.shorten(topic.id()));
    }

    /** Sets the branches of the logs that the task reads from now on. */
    void branches(Map<SinkPartition, LogBranches> branches) {
        this.branches = branches;
    }

    /** Sets the output, before a processor's task is created. */
    void output(Output output) {
        this.output = output;
    }

    @Override
    public Output output() {
        Output known = output;
        if (known == null) {
            throw new IllegalStateException("only the tasks of a processor have an output");
        }
        return known;
    }

    @Override
    public String logBranch(SinkPartition partition, long offset) {
        return branches.getOrDefault(partition, LogBranches.NONE).idAt(offset);
    }

    @Override
    public String qualifiedName() {
        return brokerId.isEmpty() ? connector() : connector() + "@" + brokerId;
    }

    @Override
    public String qualifiedTopic(String topic) {
        return brokerId.isEmpty() ? topic : qualifiedTopics.getOrDefault(topic, topic);
    }

    @Override
    public boolean hasDeadLetterTopic() {
        return group.toleratesErrors() && DeadLetterWriter.topic(group.definition()) != null;
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public int featureLevel() {
        return group.featureLevel().number();
    }

    @Override
    public PluginContext plugin() {
        return group.plugin();
    }

    @Override
    public String connector() {
        return group.definition().name();
    }

    @Override
    public List<String> topics() {
        return group.connector() instanceof SinkConnector
                ? group.sinkTopics().names()
                : group.definition().topics();
    }

    @Override
    public boolean transformed() {
        return !group.settings().broker().list(ConversionSettings.TRANSFORMS).isEmpty();
    }

    @Override
    public Settings settings() {
        return group.settings().connector();
    }

    @Override
    public int count() {
        return group.count();
    }

    @Override
    public Journal journal(String name) {
        if (!name.matches("[a-z0-9-]+")) {
            throw new IllegalArgumentException("invalid journal name: " + name);
        }
        return group.backend().journal(group, name);
    }

    @Override
    public void divideAnew() {
        group.divideAnew();
    }
}
