// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.metrics.ReaderProgress;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** One kind of the readers that topics can have. Thread-safe; the methods may block. */
public interface TopicReaders {
    /**
     * One row of {@code /topics/{name}/consumers}.
     *
     * @param id the id of a client's connection
     * @param consumers the connected members of a group, the consumers of a queue, or the tasks of
     *     a connector
     * @param backlog the topic's messages that the reader has not finished, or null if unknown
     */
    record Reader(
            String kind,
            String name,
            @Nullable String protocol,
            @Nullable String id,
            int consumers,
            @Nullable Long backlog) {}

    /** A reader that would lose messages with the topic. */
    record Dependent(String name, @Nullable String detail) {}

    /** Returns the name of this kind in messages. */
    String noun();

    /**
     * Returns true if a dependent also prevents the deletions that protocols request, which cannot
     * be forced. The administration API needs force for dependents of every kind.
     */
    boolean preventsDeletion();

    /** Returns true if the dependents are logged when a protocol deletes their topic. */
    default boolean isLoggedAsLoss() {
        return !preventsDeletion();
    }

    /** Offers the readers that the caller may see. */
    void list(AdminCall call, Topic topic, Page<Reader> page);

    Stream<Dependent> dependents(Topic topic, int limit);

    /**
     * Finds the readers that need acknowledged messages, although they may not be reading now.
     *
     * @param found receives a topic and a description of its reader
     * @return false if they cannot be determined yet
     */
    boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found);

    /**
     * Returns the offset from which these readers need every record, for each of the partitions in
     * which the default retention and compaction must wait for them.
     */
    default Map<Partition, Long> firstPending(List<Partition> partitions) {
        return Map.of();
    }

    /** Called when a topic has been changed or deleted. Does not block. */
    default void topicChanged(Topic topic) {}

    /** Returns the positions of readers whose rates are not measured elsewhere. */
    default Stream<ReaderProgress> progress() {
        return Stream.empty();
    }

    /**
     * Returns true if a filter can select messages of a topic. The catch-all topic holds only the
     * addresses whose first level is not a topic.
     */
    static boolean matches(BrokerTopics topics, AddressFilter filter, Topic topic) {
        if (!TopicSelection.mayHold(topic, filter)) {
            return false;
        }
        Topic named = topics.find(topic.tenant(), filter.segments().getFirst());
        return named == null || named.id().equals(topic.id());
    }
}
