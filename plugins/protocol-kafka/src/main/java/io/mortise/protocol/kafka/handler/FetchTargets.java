// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.ClientNotes;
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

/** The topics and partitions of one fetch, or of a session's fetches. Event loop. */
final class FetchTargets implements ClientNotes.Fetched {
    private final List<FetchedTopic> topics = new ArrayList<>(4);
    private final List<FetchSlot> slots = new ArrayList<>(4);
    private int first;

    /** The fetch that waits for a log to move. */
    private @Nullable Runnable waiter;

    /** What one request names, in its order. */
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

    /** The partition that is read at that place of the order. */
    FetchSlot slot(int place) {
        int index = first + place;
        return slots.get(index < slots.size() ? index : index - slots.size());
    }

    /**
     * The next fetch begins at that place of the present order: after what was answered with
     * records, so that a busy partition does not keep the others from their turn.
     */
    void beginAt(int place) {
        first = slots.isEmpty() ? 0 : (first + place) % slots.size();
    }

    /** Looks at topics and rights as they are now. */
    void refresh(Services services, KafkaConnection connection) {
        for (FetchedTopic topic : topics) {
            topic.refresh(services, connection);
        }
    }

    /**
     * Runs {@code moved} whenever a log has moved, until {@link #endWait}. The logs stay watched
     * after that, until {@link #unwatch} or until they move while nobody waits: the next fetch of a
     * session does not register with a thousand quiet partitions again.
     */
    void await(Executor loop, Runnable moved) {
        waiter = moved;
        for (FetchSlot slot : slots) {
            slot.watch(loop, this);
        }
    }

    /** The log of a watched partition may have moved. */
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
