// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The ordered buffer of commands from a consumer's event loop to its queue. Commands are stored as
 * primitives, and one task processes all that are pending.
 */
final class ConsumerCommands {
    /** The command types. Each command has one numeric argument. */
    enum Kind {
        /** Acknowledges the message with the given tag. */
        ACKNOWLEDGE,
        /** Acknowledges all messages up to and including the given tag. */
        ACKNOWLEDGE_UP_TO,
        /** Requeues the message with the given tag as released. */
        RELEASE,
        /** Requeues the message with the given tag as failed. */
        FAIL,
        /** Requeues the message with the given tag without counting a return. */
        GIVE_BACK,
        /** Like {@link #GIVE_BACK}, and the consumer does not get the message again. */
        EXCLUDE,
        /** Like {@link #FAIL}, and the consumer does not get the message again. */
        EXCLUDE_FAILED,
        /** Like {@link #GIVE_BACK}, after the duration of {@link #RENEW_FOR}. */
        RETRY,
        /** Like {@link #FAIL}, after the duration of {@link #RENEW_FOR}. */
        RETRY_FAILED,
        /** Gives the message with the given tag the note {@link ConsumerEndpoint#nextNote}. */
        NOTE,
        /** Rejects the message with the given tag. */
        REJECT,
        /**
         * Reserves the messages of {@link ConsumerEndpoint#nextReservation}. The argument is
         * unused.
         */
        RESERVE,
        /** Sets the duration in milliseconds for the next renewal, lease or retry. */
        RENEW_FOR,
        /** Renews the acknowledgement deadline of the message with the given tag. */
        RENEW,
        /** The token of the next lease. */
        LEASE_TOKEN,
        /** Leases the message with the given tag. */
        LEASE,
        /** The listener accepted all messages up to the given tag. */
        TAKEN,
        /** The listener refused the messages after the given tag, which are requeued. */
        REFUSED,
        /** Like {@link #REFUSED}, but delivery continues without {@link #RESUME}. */
        RECALL,
        /** Resumes delivery after a refusal. The argument is unused. */
        RESUME,
        /**
         * Starts delivery to a consumer that {@linkplain AttachedConsumer#awaitStart waits}. The
         * argument is unused.
         */
        START,
        /** Requests a single message. The argument is unused. */
        TAKE,
        /** Sets the prefetch limit to the given number of messages. */
        PREFETCH,
        /** Stops delivery. The argument is the last tag that the listener accepted. */
        CANCEL,
        /** Closes the consumer. The argument is the last tag that the listener accepted. */
        CLOSE
    }

    /** Receives the commands in order. */
    interface Visitor {
        void onCommand(Kind kind, long number);
    }

    private static final Kind[] KINDS = Kind.values();
    private static final int FEW = 16;

    private final ReentrantLock lock = new ReentrantLock();
    private byte[] kinds = new byte[FEW];
    private long[] numbers = new long[FEW];
    private int size;

    // The second pair of buffers, owned by the queue's executor while it drains them.
    private byte[] otherKinds = new byte[FEW];
    private long[] otherNumbers = new long[FEW];

    /**
     * Appends a command.
     *
     * @return true if the buffer was empty, so that the caller must schedule a drain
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

    /** Passes all pending commands to the visitor. Runs on the queue's executor; not reentrant. */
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
            visitor.onCommand(KINDS[wanted[i]], with[i]);
        }
        otherKinds = wanted;
        otherNumbers = with;
    }
}
