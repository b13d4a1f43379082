// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.spi.Registration;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A batch of messages from a queue to one consumer's event loop. Its messages do not change after
 * it is sent.
 */
final class DeliveryBatch {
    /**
     * The consumer's count of refusals and recalls as known to the queue. A later one voids this
     * batch.
     */
    final int refusals;

    /** Tag of the first message; the others follow without a gap. */
    final long firstTag;

    /** The wall-clock time at which the batch was created. */
    final long nowMillis;

    /** The queue's ready messages when it sent the batch. */
    long remaining;

    final List<RecordCopy> messages = new ArrayList<>(4);

    /**
     * The return count of each message, or -1 if it may have been delivered an unknown number of
     * times.
     */
    private int[] returns = new int[4];

    /** The partition of each message. */
    private PartitionKey[] partitions = new PartitionKey[4];

    /** The dead-letter reason of each message, or null for a batch of active messages. */
    private @Nullable List<DeathReason> deaths;

    /** The memory reservations of the large messages, or null if there are none. */
    private @Nullable List<Registration> reserved;

    /** The indexes of the messages that were given back before, or null if there are none. */
    private @Nullable BitSet givenBack;

    /** The notes by the index of their message, or null if there are none. */
    private @Nullable Map<Integer, byte[]> notes;

    private long bytes;

    DeliveryBatch(int refusals, long firstTag, long nowMillis) {
        this.refusals = refusals;
        this.firstTag = firstTag;
        this.nowMillis = nowMillis;
    }

    /** Adds the copy of a message, with its delivery history. */
    void add(
            RecordCopy message,
            PartitionKey partition,
            int returnCount,
            boolean wasGivenBack,
            @Nullable DeathReason death) {
        int at = messages.size();
        if (at == returns.length) {
            returns = Arrays.copyOf(returns, 2 * at);
            partitions = Arrays.copyOf(partitions, 2 * at);
        }
        returns[at] = returnCount;
        partitions[at] = partition;
        if (wasGivenBack) {
            givenBack = givenBack == null ? new BitSet() : givenBack;
            givenBack.set(at);
        }
        messages.add(message);
        if (death != null) {
            deaths = deaths == null ? new ArrayList<>(4) : deaths;
            deaths.add(death);
        }
        bytes += message.sizeBytes();
    }

    /** Sets the note of the message that was added last. */
    void setLastNote(byte[] note) {
        notes = notes == null ? new HashMap<>() : notes;
        notes.put(messages.size() - 1, note);
    }

    byte @Nullable [] note(int at) {
        return notes == null ? null : notes.get(at);
    }

    void addReserved(Registration memory) {
        reserved = reserved == null ? new ArrayList<>(2) : reserved;
        reserved.add(memory);
    }

    /**
     * Releases the reserved memory. Called on the queue's executor when the consumer has accepted
     * the messages or never will.
     */
    void releaseReserved() {
        if (reserved != null) {
            reserved.forEach(Registration::close);
            reserved = null;
        }
    }

    PartitionKey partition(int at) {
        return partitions[at];
    }

    int returns(int at) {
        return returns[at];
    }

    @Nullable DeathReason death(int at) {
        return deaths == null ? null : deaths.get(at);
    }

    boolean wasGivenBack(int at) {
        return givenBack != null && givenBack.get(at);
    }

    long bytes() {
        return bytes;
    }

    long lastTag() {
        return firstTag + messages.size() - 1;
    }
}
