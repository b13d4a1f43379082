// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.partition.ReclaimablePartition;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.session.SubscribedTopics;
import io.mortise.kernel.topic.RetentionMode;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices when something other than an AMQP queue reads a topic whose {@code retention.mode} is
 * {@code auto}, and then sets the mode to {@code limits}. The mode is metadata, so the reader is
 * remembered across restarts and while its plugin is stopped. Any thread.
 */
final class OtherReaders implements Topics.TopicListener {
    private static final Logger LOG = LoggerFactory.getLogger(OtherReaders.class);

    private final Topics topics;
    private final Scheduler scheduler;
    private final SessionRegistry sessions;
    private final ConnectorRuntime connectors;

    /** The readers of topics whose new mode is not stored yet. */
    private final Map<TopicId, String> noticed = new ConcurrentHashMap<>();

    private final Set<TopicId> storing = ConcurrentHashMap.newKeySet();

    OtherReaders(
            Topics topics,
            Scheduler scheduler,
            SessionRegistry sessions,
            ConnectorRuntime connectors) {
        this.topics = topics;
        this.scheduler = scheduler;
        this.sessions = sessions;
        this.connectors = connectors;
    }

    @Override
    public void changed(Topic topic) {
        boolean watched = RetentionMode.configured(topic) == RetentionMode.AUTO;
        Runnable watcher = watched ? () -> notice(topic, "a client of another protocol") : null;
        for (int i = 0; i < topic.partitionCount(); i++) {
            if (topic.partition(i) instanceof ReclaimablePartition partition) {
                partition.watchReads(watcher);
            }
        }
    }

    @Override
    public void deleted(Topic topic) {
        noticed.remove(topic.id());
    }

    /** Takes note of a reader. Does not block. */
    void notice(Topic topic, String reader) {
        if (noticed.putIfAbsent(topic.id(), reader) == null) {
            scheduler.execute(() -> store(topic));
        }
    }

    /** Returns true if a reader was noticed and the topic's mode may not show it yet. */
    boolean noticed(Topic topic) {
        return noticed.containsKey(topic.id());
    }

    /** Tries again to store the modes that could not be stored. */
    void storeNoticed() {
        for (TopicId id : noticed.keySet()) {
            if (topics.find(id) instanceof Topic topic) {
                store(topic);
            }
        }
    }

    /**
     * Notices the readers that are defined but may not be reading now. May block.
     *
     * @return false if they cannot be determined yet
     */
    boolean findDormant(Collection<Topic> candidates) {
        List<Topic> subscribed =
                candidates.isEmpty() ? List.of() : SubscribedTopics.among(candidates, sessions);
        if (subscribed == null) {
            return false;
        }
        subscribed.forEach(topic -> notice(topic, "an MQTT session"));
        candidates.stream().filter(connectors::reads).forEach(it -> notice(it, "a connector"));
        return true;
    }

    private void store(Topic topic) {
        if (RetentionMode.configured(topic) != RetentionMode.AUTO) {
            noticed.remove(topic.id());
        } else if (storing.add(topic.id())) {
            topics.alterConfig(
                            topic.id(), Map.of(RetentionMode.CONFIG, RetentionMode.LIMITS.text()))
                    .whenComplete((_, failure) -> stored(topic, failure == null));
        }
    }

    private void stored(Topic topic, boolean succeeded) {
        if (succeeded) {
            LOG.info(
                    "Topic '{}' is read by {}, so it now keeps acknowledged messages for its"
                            + " retention; set retention.mode=acknowledged to delete them anyway",
                    topic.name(),
                    noticed.get(topic.id()));
            noticed.remove(topic.id());
        }
        storing.remove(topic.id());
    }
}
