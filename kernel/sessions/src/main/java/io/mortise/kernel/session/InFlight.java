// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.RetainedPlace;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * The unfinished outbound QoS 1 and 2 messages of one session, by packet identifier. Identifiers
 * are assigned in ascending order from 1, skipping those in use. The table grows on demand. Not
 * thread-safe.
 */
final class InFlight {
    /** The identifier is reserved, but the message has not been sent yet (QoS 2). */
    static final byte RESERVED = 1;

    /** The message has been sent. */
    static final byte SENT = 2;

    /** The client has confirmed receipt (QoS 2). */
    static final byte RECEIVED = 3;

    /**
     * A flag combined with a state: the message has not been sent on this connection yet, and waits
     * for room in the window. It was in flight on an earlier connection, or is a further part of
     * one record.
     */
    private static final byte WAITING = 0x10;

    private static final int MAX_IDENTIFIER = 65_535;

    private static final int[] NO_INTS = {};
    private static final byte[] NO_BYTES = {};
    private static final long[] NO_LONGS = {};
    private static final @Nullable PartitionKey[] NO_PARTITIONS = {};

    private final int window;
    private int[] identifiers = NO_INTS;
    private byte[] states = NO_BYTES;
    private byte[] qualities = NO_BYTES;
    private long[] offsets = NO_LONGS;

    /** The offsets at which the messages became visible; see {@link RecordView#visibleAt}. */
    private long[] visibleAt = NO_LONGS;

    private @Nullable PartitionKey[] partitions = NO_PARTITIONS;

    /**
     * The group consumer of each message of a shared subscription. Such a message stores its
     * delivery tag in place of the offset.
     */
    private @Nullable GroupConsumer @Nullable [] groups;

    /** The retained messages in flight, by packet identifier. */
    private @Nullable Map<Integer, RetainedPlace> retained;

    /** The QoS 1 identifiers that are recorded in the session log, as all QoS 2 identifiers are. */
    private @Nullable Set<Integer> noted;

    /** Null unless the client may hold identifiers that the broker has lost. */
    private @Nullable LostDeliveries lost;

    private int last;
    private int size;

    /** The number of entries that have the {@link #WAITING} flag. */
    private int waiting;

    InFlight(int window) {
        this.window = window;
    }

    int size() {
        return size;
    }

    /** Returns true if the client's Receive Maximum is reached (MQTT 5.0, 4.9). */
    boolean windowFull() {
        return size - waiting >= window;
    }

    /** Returns true if a new message must wait for room in the window, or for an identifier. */
    boolean full() {
        return windowFull() || !hasFreeIdentifiers(1);
    }

    /** Returns true if that many identifiers are unused, regardless of the Receive Maximum. */
    boolean hasFreeIdentifiers(int count) {
        return size + count <= MAX_IDENTIFIER
                && (lost == null || lost.has(count, MAX_IDENTIFIER - size));
    }

    /** From now on, assigns only identifiers whose release the client has answered. */
    void releaseBeforeUse(IntConsumer release) {
        if (lost == null) {
            lost = new LostDeliveries(last, id -> find(id) >= 0, release);
        }
    }

    /** Returns true if the identifier waited for the client's answer to its release. */
    boolean releaseAnswered(int id) {
        return lost != null && lost.answered(id);
    }

    /**
     * Reserves an identifier for a log record that does not count against the window until its
     * state is set again.
     */
    int addWaiting(int qos, PartitionKey partition, RecordView record) {
        waiting++;
        return add((byte) (RESERVED | WAITING), qos, partition, record);
    }

    /** Adds a log record under the next free identifier and returns that identifier. */
    int add(byte state, int qos, PartitionKey partition, RecordView record) {
        int id = add(state, qos, partition, record.offset());
        visibleAt[find(id)] = record.visibleAt();
        return id;
    }

    private int add(byte state, int qos, @Nullable PartitionKey partition, long offset) {
        last = lost == null ? nextFree() : lost.take();
        enter(last, state, qos, partition, offset);
        return last;
    }

    private int nextFree() {
        int id = last;
        do {
            id = next(id);
        } while (taken(id));
        return id;
    }

    static int next(int id) {
        return id == MAX_IDENTIFIER ? 1 : id + 1;
    }

    /** Removes the message that was added last and could not be sent, and reuses its identifier. */
    void withdraw(int id) {
        remove(find(id));
        last = id == 1 ? MAX_IDENTIFIER : id - 1;
        if (lost != null) {
            lost.giveBack(id);
        }
    }

    /** Adds a sent message that is never sent again, so that its location is not needed. */
    int addWithoutPlace(int qos) {
        return add(SENT, qos, null, -1);
    }

    /** Adds a retained message, or one that was taken over from a shared subscription. */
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

    /** Marks a message as recorded in the session log, because no saved position covers it. */
    void noted(int id) {
        if (noted == null) {
            noted = new HashSet<>();
        }
        noted.add(id);
    }

    /** Returns true if the message's acknowledgement must be recorded in the session log. */
    boolean known(int slot) {
        return qualities[slot] == 2 || noted != null && noted.contains(identifiers[slot]);
    }

    /** Returns the retained messages in flight, by packet identifier. */
    Map<Integer, RetainedPlace> retained() {
        return retained == null ? Map.of() : retained;
    }

    private boolean taken(int id) {
        return identifiers.length > 0 && identifiers[id & identifiers.length - 1] != 0;
    }

    /**
     * Adds a message of a shared subscription and returns its identifier.
     *
     * @param tag the delivery tag that the group's queue assigned
     */
    int addShared(GroupConsumer group, long tag) {
        int id = add(SENT, 1, null, tag);
        if (groups == null) {
            groups = new @Nullable GroupConsumer[identifiers.length];
        }
        groups[find(id)] = group;
        return id;
    }

    /** Returns the group consumer of a message, or null if it is not from a shared subscription. */
    @Nullable GroupConsumer group(int slot) {
        return groups == null ? null : groups[slot];
    }

    /** Returns the groups that have a message in flight. */
    Set<GroupConsumer> groups() {
        Set<GroupConsumer> found = new HashSet<>();
        for (int i = 0; groups != null && i < groups.length; i++) {
            if (groups[i] != null) {
                found.add(groups[i]);
            }
        }
        return found;
    }

    /** Returns the delivery tag of a message of a shared subscription. */
    long tag(int slot) {
        return offsets[slot];
    }

    /** Removes all messages of shared subscriptions. */
    void removeShared() {
        for (int i = 0; groups != null && i < groups.length; i++) {
            if (groups[i] != null) {
                remove(i);
            }
        }
    }

    /**
     * Adds a message that was in flight on an earlier connection. It does not count against the
     * window until its state is set again.
     */
    void put(int id, Outbound sent) {
        byte state = (byte) (sent.state() | WAITING);
        enter(id, state, sent.qos(), sent.partition(), sent.offset());
        visibleAt[find(id)] = sent.place().offset();
        waiting++;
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
        @Nullable GroupConsumer[] oldGroups = groups;
        int length = Math.max(2, 2 * oldIds.length); // Doubling causes no new slot collisions.
        identifiers = new int[length];
        states = new byte[length];
        qualities = new byte[length];
        offsets = new long[length];
        visibleAt = new long[length];
        partitions = new @Nullable PartitionKey[length];
        groups = oldGroups == null ? null : new @Nullable GroupConsumer[length];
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

    /** Returns the slot of an identifier, or -1 if it is not in use. */
    int find(int id) {
        int slot = identifiers.length == 0 ? -1 : id & identifiers.length - 1;
        return slot >= 0 && id != 0 && identifiers[slot] == id ? slot : -1;
    }

    byte state(int slot) {
        return (byte) (states[slot] & ~WAITING);
    }

    void state(int slot, byte state) {
        stopWaiting(slot);
        states[slot] = state;
    }

    private void stopWaiting(int slot) {
        if ((states[slot] & WAITING) != 0) {
            waiting--;
        }
    }

    int qos(int slot) {
        return qualities[slot];
    }

    void remove(int slot) {
        stopWaiting(slot);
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

    /** Makes identifier assignment continue after the given identifier. */
    void resumeAfter(int identifier) {
        last = identifier;
    }

    /** Receives the entries of the table. */
    interface Visitor {
        void entry(
                int id, byte state, int qos, @Nullable PartitionKey partition, LogPosition place);
    }

    /** Visits every entry, in no particular order. */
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
