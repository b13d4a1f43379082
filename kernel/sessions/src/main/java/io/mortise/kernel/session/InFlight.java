// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.RecordView;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.queue.QueueConsumer;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The messages of QoS 1 and 2 that one session has not finished, by identifier. Identifiers are
 * given in order 1, 2, 3 ..., passing over those in use. Grows with use. Not thread-safe.
 */
final class InFlight {
    /** Reserved, but not yet delivered (QoS 2). */
    static final byte RESERVED = 1;

    /** Delivered. */
    static final byte SENT = 2;

    /** The receiver has it (QoS 2). */
    static final byte RECEIVED = 3;

    /** Beside a state: an earlier connection had it, and this one has not come to it yet. */
    private static final byte EARLIER = 0x10;

    private static final int MAX_IDENTIFIER = 65_535;

    private final int window;
    private int[] identifiers = {};
    private byte[] states = {};
    private byte[] qualities = {};
    private long[] offsets = {};

    /** Where they became visible: see {@link RecordView#visibleAt}. */
    private long[] visibleAt = {};

    private @Nullable PartitionKey[] partitions = {};

    /** Whose messages they are that belong to a group; its tag is in place of the offset. */
    private @Nullable QueueConsumer @Nullable [] groups;

    /** Which retained messages are among them, by identifier. */
    private @Nullable Map<Integer, RetainedPlace> retained;

    /** Which of QoS 1 the session's log knows of, as it does of all of QoS 2. */
    private @Nullable Set<Integer> noted;

    private int last;
    private int size;

    /** How many are an earlier connection's. */
    private int earlier;

    InFlight(int window) {
        this.window = window;
    }

    int size() {
        return size;
    }

    /** Whether as many are with the receiver as it takes (MQTT 5.0, 4.9). */
    boolean full() {
        return size - earlier >= window;
    }

    /** Adds a record of a log under the next free identifier. */
    int add(byte state, int qos, PartitionKey partition, RecordView record) {
        int id = add(state, qos, partition, record.offset());
        visibleAt[find(id)] = record.visibleAt();
        return id;
    }

    private int add(byte state, int qos, @Nullable PartitionKey partition, long offset) {
        int id = last;
        do {
            id = id == MAX_IDENTIFIER ? 1 : id + 1;
        } while (taken(id));
        last = id;
        enter(id, state, qos, partition, offset);
        return id;
    }

    /** Adds a retained message. */
    int addRetained(byte state, int qos, RetainedPlace place) {
        int id = add(state, qos, null, -1);
        note(id, place);
        return id;
    }

    private void note(int id, RetainedPlace place) {
        if (retained == null) {
            retained = new HashMap<>();
        }
        retained.put(id, place);
    }

    /** The session's log is told of one that a saved position does not cover. */
    void noted(int id) {
        if (noted == null) {
            noted = new HashSet<>();
        }
        noted.add(id);
    }

    /** Whether the session's log is to know when it is acknowledged. */
    boolean known(int slot) {
        return qualities[slot] == 2 || noted != null && noted.contains(identifiers[slot]);
    }

    /** Which retained messages are among them, by identifier. */
    Map<Integer, RetainedPlace> retained() {
        return retained == null ? Map.of() : retained;
    }

    private boolean taken(int id) {
        return identifiers.length > 0 && identifiers[id & identifiers.length - 1] != 0;
    }

    /**
     * Adds a message of a group.
     *
     * @param tag that the group knows it by
     */
    int addShared(QueueConsumer group, long tag) {
        int id = add(SENT, 1, null, tag);
        if (groups == null) {
            groups = new @Nullable QueueConsumer[identifiers.length];
        }
        groups[find(id)] = group;
        return id;
    }

    /** Whose message it is, if it belongs to a group. */
    @Nullable QueueConsumer group(int slot) {
        return groups == null ? null : groups[slot];
    }

    /** Returns the groups that have a message in flight. */
    Set<QueueConsumer> groups() {
        Set<QueueConsumer> found = new HashSet<>();
        for (int i = 0; groups != null && i < groups.length; i++) {
            if (groups[i] != null) {
                found.add(groups[i]);
            }
        }
        return found;
    }

    /** The group's tag of a message. */
    long tag(int slot) {
        return offsets[slot];
    }

    /** Forgets what belongs to groups. */
    void removeShared() {
        for (int i = 0; groups != null && i < groups.length; i++) {
            if (groups[i] != null) {
                remove(i);
            }
        }
    }

    /** Puts what an earlier connection had: it takes no room until its state is set again. */
    void put(int id, Outbound sent) {
        byte state = (byte) (sent.state() | EARLIER);
        enter(id, state, sent.qos(), sent.partition(), sent.offset());
        visibleAt[find(id)] = sent.place().offset();
        earlier++;
        noted(id);
        if (sent.retained() != null) {
            note(id, sent.retained());
        }
    }

    private void enter(int id, byte state, int qos, @Nullable PartitionKey partition, long offset) {
        while (2 * size >= identifiers.length || taken(id)) {
            grow();
        }
        int slot = id & identifiers.length - 1;
        identifiers[slot] = id;
        states[slot] = state;
        qualities[slot] = (byte) qos;
        partitions[slot] = partition;
        offsets[slot] = offset;
        visibleAt[slot] = offset;
        size++;
    }

    private void grow() {
        int[] oldIds = identifiers;
        byte[] oldStates = states;
        byte[] oldQualities = qualities;
        long[] oldOffsets = offsets;
        long[] oldVisibleAt = visibleAt;
        @Nullable PartitionKey[] oldPartitions = partitions;
        @Nullable QueueConsumer[] oldGroups = groups;
        int length = Math.max(8, 2 * oldIds.length); // identifiers that fit stay apart
        identifiers = new int[length];
        states = new byte[length];
        qualities = new byte[length];
        offsets = new long[length];
        visibleAt = new long[length];
        partitions = new @Nullable PartitionKey[length];
        groups = oldGroups == null ? null : new @Nullable QueueConsumer[length];
        for (int i = 0; i < oldIds.length; i++) {
            if (oldIds[i] != 0) {
                int slot = oldIds[i] & length - 1;
                identifiers[slot] = oldIds[i];
                states[slot] = oldStates[i];
                qualities[slot] = oldQualities[i];
                offsets[slot] = oldOffsets[i];
                visibleAt[slot] = oldVisibleAt[i];
                partitions[slot] = oldPartitions[i];
                if (oldGroups != null && groups != null) {
                    groups[slot] = oldGroups[i];
                }
            }
        }
    }

    /** Where an identifier's entry is, or -1. */
    int find(int id) {
        int slot = identifiers.length == 0 ? -1 : id & identifiers.length - 1;
        return slot >= 0 && id != 0 && identifiers[slot] == id ? slot : -1;
    }

    byte state(int slot) {
        return (byte) (states[slot] & ~EARLIER);
    }

    void state(int slot, byte state) {
        leaveEarlier(slot);
        states[slot] = state;
    }

    private void leaveEarlier(int slot) {
        if ((states[slot] & EARLIER) != 0) {
            earlier--;
        }
    }

    int qos(int slot) {
        return qualities[slot];
    }

    void remove(int slot) {
        leaveEarlier(slot);
        if (retained != null) {
            retained.remove(identifiers[slot]);
        }
        if (noted != null) {
            noted.remove(identifiers[slot]);
        }
        identifiers[slot] = 0;
        partitions[slot] = null;
        if (groups != null) {
            groups[slot] = null;
        }
        size--;
    }

    int lastIdentifier() {
        return last;
    }

    /** The next identifier starts again after this one. */
    void resumeAfter(int identifier) {
        last = identifier;
    }

    /** Sees entries. */
    interface Visitor {
        void entry(
                int id, byte state, int qos, @Nullable PartitionKey partition, LogPosition place);
    }

    /** Shows every entry, in no order. */
    void each(Visitor visitor) {
        for (int i = 0; i < identifiers.length; i++) {
            if (identifiers[i] != 0) {
                visitor.entry(
                        identifiers[i],
                        state(i),
                        qualities[i],
                        partitions[i],
                        LogPosition.before(offsets[i], visibleAt[i]));
            }
        }
    }
}
