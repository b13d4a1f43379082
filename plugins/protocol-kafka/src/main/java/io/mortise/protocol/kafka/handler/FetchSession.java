// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.KafkaConnection;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * A fetch session (KIP-227): the partitions that a client lists once and then updates
 * incrementally. It ends with its connection at the latest. Confined to the connection's event
 * loop, except for {@link #lastUsedNanos}.
 */
final class FetchSession {
    /** A topic and its requested partitions. */
    private record Topic(FetchedTopic fetched, Map<Integer, FetchSlot> slots) {}

    private final int id;
    private final KafkaConnection owner;
    private final boolean byId;
    private final long createdNanos;
    private final FetchTargets targets = new FetchTargets();

    /** The topics by {@link Uuid}, or by name before version 13. */
    private final Map<Object, Topic> topics = new HashMap<>();

    private final Queue<Runnable> waiting = new ArrayDeque<>(0);
    private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);
    private @Nullable Runnable answerNow;
    private boolean ended;
    private volatile long lastUsedNanos;

    FetchSession(int id, KafkaConnection owner, boolean byId, long nowNanos) {
        this.id = id;
        this.owner = owner;
        this.byId = byId;
        this.createdNanos = nowNanos;
        this.lastUsedNanos = nowNanos;
    }

    int id() {
        return id;
    }

    KafkaConnection owner() {
        return owner;
    }

    /** Returns true if the session identifies topics by id. */
    boolean byId() {
        return byId;
    }

    /** The epoch that the next request must carry. */
    int epoch() {
        return epoch;
    }

    long createdNanos() {
        return createdNanos;
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    FetchTargets targets() {
        return targets;
    }

    /** Returns the number of partitions in the session. */
    int size() {
        return targets.size();
    }

    /** Advances the epoch after a request is accepted. */
    void advance(long nowNanos) {
        epoch = FetchMetadata.nextEpoch(epoch);
        lastUsedNanos = nowNanos;
    }

    /** Adds or updates the changed partitions, then removes the forgotten ones. */
    void update(List<FetchTopic> changed, List<ForgottenTopic> forgotten) {
        for (FetchTopic asked : changed) {
            if (!asked.partitions().isEmpty()) {
                ask(asked);
            }
        }
        if (!forgotten.isEmpty()) {
            forget(forgotten);
        }
    }

    private void ask(FetchTopic asked) {
        Object key = key(asked.topicId(), asked.topic());
        Topic topic = topics.get(key);
        if (topic == null) {
            topic = new Topic(targets.add(asked), new HashMap<>());
            topics.put(key, topic);
        }
        for (FetchPartition partition : asked.partitions()) {
            FetchSlot slot = topic.slots.get(partition.partition());
            if (slot == null) {
                topic.slots.put(partition.partition(), targets.add(topic.fetched, partition));
            } else {
                slot.ask(partition);
            }
        }
    }

    private void forget(List<ForgottenTopic> forgotten) {
        Set<FetchSlot> slots = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<FetchedTopic> emptied = Collections.newSetFromMap(new IdentityHashMap<>());
        for (ForgottenTopic gone : forgotten) {
            Object key = key(gone.topicId(), gone.topic());
            Topic topic = topics.get(key);
            if (topic != null) {
                for (int partition : gone.partitions()) {
                    FetchSlot slot = topic.slots.remove(partition);
                    if (slot != null) {
                        slots.add(slot);
                    }
                }
                if (topic.slots.isEmpty()) {
                    topics.remove(key);
                    emptied.add(topic.fetched);
                }
            }
        }
        targets.remove(slots, emptied);
    }

    private Object key(Uuid topicId, String name) {
        return byId ? topicId : name;
    }

    /**
     * Marks the session as busy with a fetch until {@link #release} is called.
     *
     * @param answer makes the fetch respond without waiting further
     */
    void acquire(Runnable answer) {
        answerNow = answer;
    }

    boolean busy() {
        return answerNow != null;
    }

    /** Makes the pending fetch, if any, respond without waiting further. */
    void completePendingFetch() {
        if (answerNow != null) {
            answerNow.run();
        }
    }

    /**
     * Queues a task to run after the pending fetch responds, so that a session's requests are
     * handled in order.
     */
    void whenFree(Runnable next) {
        waiting.add(next);
    }

    /**
     * Ends the session after it is closed or evicted. A pending fetch still responds. Thread-safe.
     */
    void end() {
        if (!owner.loop().inEventLoop()) {
            owner.loop().execute(this::end);
            return;
        }
        ended = true;
        if (!busy()) {
            targets.unwatch();
        }
    }

    void release() {
        answerNow = null;
        if (ended) {
            targets.unwatch();
        }
        @Nullable Runnable next = waiting.poll();
        if (next != null) {
            next.run();
        }
    }
}
