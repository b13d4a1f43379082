// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupOffsets;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Tracks offsets that an operator reset while the group was consuming. A consumer learns of a reset
 * with its next pull. Until then its commits for that queue are stale and are ignored. Thread-safe.
 */
public final class OffsetResets {
    private record Key(GroupId group, TopicId topic, int partition) {}

    /**
     * A reset that consumers have not yet received.
     *
     * @param broadcasting the broadcasting consumers still to be notified, each of which has its
     *     own offset; if empty, the first consumer that pulls is notified
     */
    private record Reset(long offset, Set<RemotingConnection> broadcasting) {}

    private final GroupOffsets offsets;
    private final PopQueues pop;
    private final Map<Key, Reset> pendingReset = new ConcurrentHashMap<>();

    public OffsetResets(GroupOffsets offsets, PopQueues pop) {
        this.pop = pop;
        this.offsets = offsets;
    }

    /**
     * Resets a group's offset in one partition.
     *
     * @param members the group's current members
     * @return a stage that completes when the reset also applies to POP consumers
     */
    public synchronized CompletionStage<Void> reset(
            GroupId group, Topic topic, int partition, long offset, List<Member> members) {
        offsets.store(group, topic, partition, offset);
        Set<RemotingConnection> broadcasting =
                members.stream()
                        .filter(Member::broadcasting)
                        .map(Member::connection)
                        .collect(Collectors.toCollection(HashSet::new));
        pendingReset.compute(
                new Key(group, topic.id(), partition),
                (_, _) -> members.isEmpty() ? null : new Reset(offset, broadcasting));
        return pop.seek(group, topic, partition, offset);
    }

    /** Applies a consumer's commit, unless a reset is pending for the queue. */
    public synchronized void commit(GroupId group, Topic topic, int partition, long offset) {
        offsets.admit(group, topic);
        Reset reset = pendingReset(group, topic, partition);
        if (reset == null || !holds(group, topic, partition, reset)) {
            offsets.commitConsumed(group, topic, partition, offset);
        }
    }

    /**
     * Returns the pending reset offset for the consumer on this connection and marks it as
     * delivered, or returns -1 if there is none.
     */
    public long take(GroupId group, Topic topic, int partition, RemotingConnection connection) {
        if (pendingReset(group, topic, partition) == null) {
            return -1;
        }
        synchronized (this) {
            Reset reset = pendingReset(group, topic, partition);
            if (reset == null) {
                return -1;
            }
            boolean meant =
                    reset.broadcasting().isEmpty() || reset.broadcasting().remove(connection);
            reset.broadcasting().removeIf(it -> !it.connection().channel().isActive());
            if (reset.broadcasting().isEmpty()) {
                pendingReset.remove(new Key(group, topic.id(), partition));
            }
            return meant && holds(group, topic, partition, reset) ? reset.offset() : -1;
        }
    }

    private @Nullable Reset pendingReset(GroupId group, Topic topic, int partition) {
        return pendingReset.isEmpty()
                ? null
                : pendingReset.get(new Key(group, topic.id(), partition));
    }

    /**
     * Returns true if the reset still applies. It no longer does once the group has advanced by POP
     * or was deleted.
     */
    private boolean holds(GroupId group, Topic topic, int partition, Reset reset) {
        return offsets.get(group, topic, partition) == reset.offset();
    }
}
