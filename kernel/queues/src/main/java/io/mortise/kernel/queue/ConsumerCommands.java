// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;

/**
 * What a consumer wants of its queue, in order, on its way from the consumer's loop to the lane:
 * numbers only, and one task however many there are.
 */
final class ConsumerCommands {
    /** What there is to want, each with a number. */
    enum Kind {
        /** Tag. */
        ACKNOWLEDGE,
        /** Tag. */
        ACKNOWLEDGE_UP_TO,
        /** Tag. */
        RELEASE,
        /** Tag. */
        FAIL,
        /** Tag. */
        REJECT,
        /** No number: the next of {@link ConsumerEnd#nextReservation}. */
        RESERVE,
        /** Milliseconds, for the next. */
        RENEW_FOR,
        /** Tag. */
        RENEW,
        /** The token of the next lease. */
        LEASE_TOKEN,
        /** Tag. */
        LEASE,
        /** The listener took everything up to this tag. */
        TAKEN,
        /** The listener took no more than this tag; the rest goes back. */
        REFUSED,
        /** No number. */
        RESUME,
        /** No number. */
        TAKE,
        /** Messages. */
        PREFETCH,
        /** The last tag that the listener took. */
        CANCEL,
        /** The last tag that the listener took. */
        CLOSE
    }

    /** Sees them in order. */
    interface Visitor {
        void wish(Kind kind, long number);
    }

    private static final Kind[] KINDS = Kind.values();
    private static final int FEW = 16;

    private final ReentrantLock lock = new ReentrantLock();
    private byte[] kinds = new byte[FEW];
    private long[] numbers = new long[FEW];
    private int size;

    // Those under way, the lane's own.
    private byte[] otherKinds = new byte[FEW];
    private long[] otherNumbers = new long[FEW];

    /**
     * Adds one.
     *
     * @return whether the lane has to be told
     */
    boolean add(Kind kind, long number) {
        lock.lock();
        try {
            if (size == kinds.length) {
                kinds = Arrays.copyOf(kinds, 2 * size);
                numbers = Arrays.copyOf(numbers, 2 * size);
            }
            kinds[size] = (byte) kind.ordinal();
            numbers[size] = number;
            size++;
            return size == 1;
        } finally {
            lock.unlock();
        }
    }

    /** Shows what there is; on the lane, not from within. */
    void drain(Visitor visitor) {
        byte[] wanted;
        long[] with;
        int count;
        lock.lock();
        try {
            wanted = kinds;
            with = numbers;
            count = size;
            kinds = otherKinds;
            numbers = otherNumbers;
            size = 0;
        } finally {
            lock.unlock();
        }
        for (int i = 0; i < count; i++) {
            visitor.wish(KINDS[wanted[i]], with[i]);
        }
        otherKinds = wanted;
        otherNumbers = with;
    }
}
