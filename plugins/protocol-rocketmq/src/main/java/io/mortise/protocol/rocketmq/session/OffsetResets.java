// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupOffsets;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Offsets that an operator has set while the group was consuming. Until a consumer has been told,
 * with its next pull, what it commits for that queue is from before and does not count. Any thread.
 */
public final class OffsetResets {
    private record Key(GroupId group, TopicId topic, int partition) {}

    private final GroupOffsets offsets;
    private final PopQueues pop;
    private final Map<Key, Long> untold = new ConcurrentHashMap<>();

    public OffsetResets(GroupOffsets offsets, PopQueues pop) {
        this.pop = pop;
        this.offsets = offsets;
    }

    /**
     * @param online whether the group has members
     * @return completes once it holds for consumers that pop, too
     */
    public synchronized CompletionStage<Void> reset(
            GroupId group, Topic topic, int partition, long offset, boolean online) {
        offsets.commit(group, topic, partition, offset);
        untold.compute(new Key(group, topic.id(), partition), (_, _) -> online ? offset : null);
        return pop.seek(group, topic, partition, offset);
    }

    /** A consumer's commit. */
    public synchronized void commit(GroupId group, Topic topic, int partition, long offset) {
        Long reset = untold.isEmpty() ? null : untold.get(new Key(group, topic.id(), partition));
        if (reset == null || !holds(group, topic, partition, reset)) {
            offsets.commit(group, topic, partition, offset);
        }
    }

    /** The offset that a consumer is to be told now, or -1. */
    public long take(GroupId group, Topic topic, int partition) {
        Long offset =
                untold.isEmpty() ? null : untold.remove(new Key(group, topic.id(), partition));
        return offset != null && holds(group, topic, partition, offset) ? offset : -1;
    }

    /** Not once the group has popped on from there, or was deleted. */
    private boolean holds(GroupId group, Topic topic, int partition, long offset) {
        return offsets.get(group, topic, partition) == offset;
    }
}
