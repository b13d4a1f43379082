// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.partition.ReclaimablePartition;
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
 * Detects when something other than an AMQP queue reads a topic whose {@code retention.mode} is
 * {@code auto}, and then sets the mode to {@code limits}. The mode is stored in the metadata, so
 * the reader is remembered across restarts and while its plugin is stopped. Thread-safe.
 */
final class OtherReaders implements Topics.TopicListener {
    private static final Logger LOG = LoggerFactory.getLogger(OtherReaders.class);

    private final Topics topics;
    private final Scheduler scheduler;
    private final List<TopicReaders> readers;
    private final Readiness readiness;

    /** The readers of topics whose new mode is not stored yet. */
    private final Map<TopicId, String> noticed = new ConcurrentHashMap<>();

    private final Set<TopicId> storing = ConcurrentHashMap.newKeySet();

    OtherReaders(
            Topics topics, Scheduler scheduler, List<TopicReaders> readers, Readiness readiness) {
        this.topics = topics;
        this.scheduler = scheduler;
        this.readers = readers;
        this.readiness = readiness;
    }

    @Override
    public void changed(Topic topic) {
        readers.forEach(it -> it.topicChanged(topic));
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
        readers.forEach(it -> it.topicChanged(topic));
        noticed.remove(topic.id());
    }

    /** Records that a topic has another reader. Does not block. */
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
            Topic topic = topics.find(id);
            if (topic != null) {
                store(topic);
            }
        }
    }

    /**
     * Detects the readers that exist but may not be reading now. May block.
     *
     * @return false if they cannot be determined yet
     */
    boolean findDormant(Collection<Topic> candidates) {
        if (candidates.isEmpty()) {
            return true;
        }
        if (!readiness.pendingSteps().isEmpty() || !readiness.areSessionsReplayed()) {
            return false; // A protocol lists no groups until it has loaded them.
        }
        return readers.stream().allMatch(it -> it.findDormant(candidates, this::notice));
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
                    "Topic '{}' of tenant '{}' is read by {}, so it now keeps acknowledged messages"
                            + " for its retention; set retention.mode=acknowledged to delete them"
                            + " anyway",
                    topic.name(),
                    topic.tenant().name(),
                    noticed.get(topic.id()));
            noticed.remove(topic.id());
        }
        storing.remove(topic.id());
    }
}
