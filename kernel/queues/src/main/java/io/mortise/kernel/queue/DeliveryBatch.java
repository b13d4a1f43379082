// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.RecordCopy;
import io.mortise.spi.Registration;
import io.mortise.spi.queue.DeathReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Messages on their way from a lane to one consumer's loop; not changed once it is sent. */
final class DeliveryBatch {
    /** How many refusals of the consumer the lane knew of: later ones take it back. */
    final int refusals;

    /** Tag of the first message; the others follow without a gap. */
    final long firstTag;

    /** Wall time when it was made. */
    final long nowMillis;

    final List<RecordCopy> messages = new ArrayList<>(4);

    /**
     * How often each came back; -1 for one that a consumer may have had, nobody knows how often.
     */
    private int[] returns = new int[4];

    /** The index of each one's partition. */
    private int[] partitions = new int[4];

    /** Why each is dead; null if they live. */
    private @Nullable List<DeathReason> deaths;

    /** The memory of its large messages; null if it has none. */
    private @Nullable List<Registration> reserved;

    private long bytes;

    DeliveryBatch(int refusals, long firstTag, long nowMillis) {
        this.refusals = refusals;
        this.firstTag = firstTag;
        this.nowMillis = nowMillis;
    }

    void add(RecordCopy message, int partition, int cameBack, @Nullable DeathReason death) {
        int at = messages.size();
        if (at == returns.length) {
            returns = Arrays.copyOf(returns, 2 * at);
            partitions = Arrays.copyOf(partitions, 2 * at);
        }
        returns[at] = cameBack;
        partitions[at] = partition;
        messages.add(message);
        if (death != null) {
            deaths = deaths == null ? new ArrayList<>(4) : deaths;
            deaths.add(death);
        }
        bytes += message.sizeBytes();
    }

    void addReserved(Registration memory) {
        reserved = reserved == null ? new ArrayList<>(2) : reserved;
        reserved.add(memory);
    }

    /** Called on the lane when the consumer has taken the messages, or will not. */
    void releaseReserved() {
        if (reserved != null) {
            reserved.forEach(Registration::close);
            reserved = null;
        }
    }

    int partition(int at) {
        return partitions[at];
    }

    int returns(int at) {
        return returns[at];
    }

    @Nullable DeathReason death(int at) {
        return deaths == null ? null : deaths.get(at);
    }

    long bytes() {
        return bytes;
    }

    long lastTag() {
        return firstTag + messages.size() - 1;
    }
}
