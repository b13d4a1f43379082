// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.ClientInfo;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.protocol.ConnectedClient.Source;

import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** The topics and partitions of one fetch or fetch session. Confined to the event loop. */
final class FetchTargets implements ClientInfo.Fetched {
    private final List<FetchedTopic> topics = new ArrayList<>(4);
    private final List<FetchSlot> slots = new ArrayList<>(4);
    private int first;

    /** The callback of the fetch that is waiting for a log to advance, or null. */
    private @Nullable Runnable waiter;

    /** Creates the targets of one request, in request order. */
    static FetchTargets of(List<FetchTopic> asked) {
        FetchTargets targets = new FetchTargets();
        for (FetchTopic topic : asked) {
            FetchedTopic fetched = targets.add(topic);
            for (FetchPartition partition : topic.partitions()) {
                targets.add(fetched, partition);
            }
        }
        return targets;
    }

    FetchedTopic add(FetchTopic asked) {
        FetchedTopic topic = new FetchedTopic(asked.topicId(), asked.topic());
        topics.add(topic);
        return topic;
    }

    FetchSlot add(FetchedTopic topic, FetchPartition asked) {
        FetchSlot slot = new FetchSlot(topic, asked);
        slots.add(slot);
        return slot;
    }

    void remove(Set<FetchSlot> goneSlots, Set<FetchedTopic> goneTopics) {
        goneSlots.forEach(FetchSlot::unwatch);
        slots.removeIf(goneSlots::contains);
        topics.removeIf(goneTopics::contains);
        first = 0;
    }

    int size() {
        return slots.size();
    }

    /** Returns the partition at the given position in the current read order. */
    FetchSlot slot(int place) {
        int index = first + place;
        return slots.get(index < slots.size() ? index : index - slots.size());
    }

    /**
     * Rotates the read order so that the next fetch starts at the given position. Starting after
     * the partitions that returned records prevents a busy partition from starving the others.
     */
    void beginAt(int place) {
        first = slots.isEmpty() ? 0 : (first + place) % slots.size();
    }

    /** Resolves the topics and checks authorization again. */
    void refresh(Services services, KafkaConnection connection) {
        for (FetchedTopic topic : topics) {
            topic.refresh(services, connection);
        }
    }

    /**
     * Runs {@code moved} whenever a log advances, until {@link #endWait}. A log stays watched until
     * {@link #unwatch} or until it advances while no fetch is waiting, so a session's next fetch
     * need not register with all idle partitions again.
     */
    void await(Executor loop, Runnable moved) {
        waiter = moved;
        for (FetchSlot slot : slots) {
            slot.watch(loop, this);
        }
    }

    /** Called when the log of a watched partition may have advanced. */
    void advanced(FetchSlot slot) {
        if (waiter == null) {
            slot.unwatch();
        } else if (slot.moved()) {
            waiter.run();
        }
    }

    void endWait() {
        waiter = null;
    }

    void unwatch() {
        slots.forEach(FetchSlot::unwatch);
    }

    void forgetAnswers() {
        topics.forEach(FetchedTopic::forgetAnswer);
    }

    void releaseRecords() {
        slots.forEach(FetchSlot::releaseRecords);
    }

    /** Returns true if this partition is not fetched, but another one of its topic is. */
    boolean omits(ClientInfo.Listed partition) {
        boolean topicFetched = false;
        for (FetchSlot slot : slots) {
            Partition log = slot.readable();
            if (log != null && log.topic().id().equals(partition.topic())) {
                if (log.index() == partition.index()) {
                    return false;
                }
                topicFetched = true;
            }
        }
        return topicFetched;
    }

    @Override
    public boolean includes(ClientInfo.Listed partition) {
        for (FetchSlot slot : slots) {
            Partition log = slot.readable();
            if (log != null
                    && log.index() == partition.index()
                    && log.topic().id().equals(partition.topic())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public List<Source> sources() {
        Map<String, StringJoiner> byTopic = new TreeMap<>();
        for (FetchSlot slot : slots) {
            Partition log = slot.readable();
            if (log != null) {
                byTopic.computeIfAbsent(
                                log.topic().name(),
                                _ -> new StringJoiner(", ", "fetches partition ", ""))
                        .add(log.index() + " at offset " + slot.fetchOffset());
            }
        }
        return byTopic.entrySet().stream()
                .map(it -> new Source(it.getKey(), it.getValue().toString()))
                .toList();
    }
}
