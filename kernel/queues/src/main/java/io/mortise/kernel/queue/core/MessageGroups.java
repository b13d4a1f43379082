// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * The consumers that hold the message groups of one queue. A group has one holder, unless that
 * consumer does not select or may not read some of its messages, which then get a holder of their
 * own. Confined to the queue's executor ({@code QueueExecutor}).
 */
final class MessageGroups<C extends MessageGroups.Member> {
    /** A consumer that can hold groups. */
    interface Member {
        /** Returns false once the consumer neither waits for messages nor has any. */
        boolean keepsGroups();

        /** Returns the tag of the last message that the consumer was given, or 0. */
        long lastTag();

        boolean isUnsettled(long tag);
    }

    /**
     * Beyond this number, the least recently used group whose last message is settled loses its
     * holder. A group takes about 150 bytes.
     */
    static final int MAX_GROUPS = 10_000;

    /** Two names with the same hash code count as one group, which keeps the order of both. */
    record Group(int nameHash) {}

    private final class Holder {
        final C consumer;

        /** The tag of the last message of the group that the consumer has got. */
        long lastTag;

        Holder(C consumer) {
            this.consumer = consumer;
        }
    }

    /** The least recently used group is first. */
    private final SequencedMap<Group, List<Holder>> groups = new LinkedHashMap<>();

    /** Returns the consumer that must get a message of a group, or null if any may. */
    @Nullable C holder(Group group, Predicate<C> takesMessage) {
        List<Holder> holders = groups.get(group);
        if (holders == null) {
            return null;
        }
        holders.removeIf(it -> !it.consumer.keepsGroups());
        for (Holder each : holders) {
            if (takesMessage.test(each.consumer)) {
                return each.consumer;
            }
        }
        return null;
    }

    /** Records that a consumer's last message belongs to a group. */
    void delivered(Group group, C consumer) {
        List<Holder> holders = groups.get(group);
        if (holders == null) {
            holders = new ArrayList<>(1);
            makeRoom();
        }
        groups.putLast(group, holders);
        holderIn(holders, consumer).lastTag = consumer.lastTag();
    }

    private Holder holderIn(List<Holder> holders, C consumer) {
        for (Holder each : holders) {
            if (each.consumer.equals(consumer)) {
                return each;
            }
        }
        holders.add(new Holder(consumer));
        return holders.getLast();
    }

    /** Examines two groups for each new one, so that the table shrinks again after a peak. */
    private void makeRoom() {
        for (int i = 0; i < 2 && groups.size() >= MAX_GROUPS; i++) {
            Map.Entry<Group, List<Holder>> eldest = groups.pollFirstEntry();
            if (eldest.getValue().stream().anyMatch(it -> it.consumer.isUnsettled(it.lastTag))) {
                groups.putLast(eldest.getKey(), eldest.getValue());
            }
        }
    }

    /** Frees the groups of a closed consumer, which would retain its plugin's classes. */
    void release(C consumer) {
        groups.values()
                .removeIf(
                        holders -> {
                            holders.removeIf(it -> it.consumer.equals(consumer));
                            return holders.isEmpty();
                        });
    }
}
