// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.MemoryBudget.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.RejectedExecutionException;

/**
 * One connection's share of the broker's memory budget. A message has memory from its content
 * header until it is in the log, and a large delivery until it is written to the socket. Tiny
 * messages, and a few small ones that are interleaved or in a transaction, need no reservation.
 * While a reservation waits, no frame is read. On the connection's loop.
 */
public final class ConnectionMemory implements Overdraft.Borrower {
    /** The bytes of small messages that a connection may hold without a reservation. */
    private static final int ALLOWANCE_BYTES = 512 * 1024;

    /** The bytes that a connection holding memory must transfer per period while others wait. */
    private static final int MIN_PROGRESS_BYTES = 1 << 20;

    private static final int PERIOD_SECONDS = 30;

    /** The budget reports a stall every 10 s. */
    private static final int MAX_STALLS = PERIOD_SECONDS / 10;

    private final AmqpConnection connection;
    private final MemoryBudget budget;
    private final Overdraft overdraft;
    private @Nullable Claim waiting;
    private long allowanceBytes;
    private long overdrawnBytes;
    private boolean borrowing;

    /** The claims that only further frames of this client can end. */
    private int openClaims;

    /** The claim of the small message that is arriving. It is not among the open claims. */
    private @Nullable Claim small;

    private int unsentDeliveries;
    private int secondsHolding;

    /** The shortages up to the last tick, and later ones of this connection. */
    private int knownShortages;

    private long transferredBefore;

    ConnectionMemory(AmqpConnection connection, MemoryBudget budget, Overdraft overdraft) {
        this.connection = connection;
        this.budget = budget;
        this.overdraft = overdraft;
    }

    /** The reserved memory of one message. Closing it more than once is harmless. */
    final class Claim implements Registration, MemoryBudget.Holder {
        private final long bytes;
        private @Nullable Registration memory;
        private boolean open;
        private int stalls;
        private boolean overdrawn;

        private Claim(long bytes, boolean open) {
            this.bytes = bytes;
            this.open = open;
            openClaims += open ? 1 : 0;
        }

        /** Marks the message as published, so that the claim ends without further frames. */
        void published() {
            openClaims -= open ? 1 : 0;
            open = false;
            if (equals(small)) {
                small = null;
            }
        }

        @Override
        public void granted() {
            endWait();
        }

        /** Called only for a small message. For the others, tick() watches the whole connection. */
        @Override
        public void stalled(Refusal refusal) {
            if (!equals(small) || memory == null) {
                return;
            }
            if (connection.loop().isLowOnDisk()) {
                memory.close(); // its publisher may stay blocked for long
            } else if (!connection.isHeldBack() && ++stalls == MAX_STALLS) {
                connection.close(stallError());
            }
        }

        @Override
        public void close() {
            published();
            if (memory != null) {
                memory.close();
                memory = null;
            }
            overdrawnBytes -= overdrawn ? bytes : 0;
            overdrawn = false;
            if (equals(waiting)) {
                endWait();
            } else {
                returnOverdraft();
            }
        }
    }

    /** Takes bytes of the allowance; returns false if they need a {@link #claim}. */
    boolean takeAllowance(long bytes) {
        boolean fits =
                bytes <= MemoryBudget.SMALL_BYTES && allowanceBytes + bytes <= ALLOWANCE_BYTES;
        allowanceBytes += fits ? bytes : 0;
        return fits;
    }

    void returnAllowance(long bytes) {
        allowanceBytes -= bytes;
    }

    /**
     * Reserves memory for a small message, and stops reading until it is granted.
     *
     * @return null if the message is tiny or large, or if waiting would hold up other messages of
     *     this connection that have memory
     */
    @Nullable Claim claimSmall(long bytes) {
        if (bytes <= MemoryBudget.TINY_BYTES
                || bytes > MemoryBudget.SMALL_BYTES
                || small != null
                || openClaims > 0) {
            return null;
        }
        var claim = new Claim(bytes, false);
        Reservation reservation = budget.reserveSmall(bytes, connection.loop().executor(), claim);
        claim.memory = reservation;
        small = claim;
        if (!reservation.isGranted()) {
            waiting = claim;
            connection.gate().waitForMemory();
        }
        return claim;
    }

    /**
     * Reserves memory, and stops reading until it is granted.
     *
     * @throws AmqpException CONTENT_TOO_LARGE if the connection has too many unfinished messages
     */
    Claim claim(long bytes) {
        boolean holdsOthers = openClaims > 0;
        var claim = new Claim(bytes, true);
        if (!holdsOthers && connection.loop().isLowOnDisk()) {
            // A blocked publisher must not hold the memory that consumers need to free the disk.
            waiting = claim;
            connection.gate().waitForDisk();
            connection.gate().waitForMemory();
        } else {
            reserve(claim, holdsOthers);
        }
        return claim;
    }

    /** Makes the reservation that had to wait for room on the disk. */
    void enoughDisk() {
        Claim claim = waiting;
        if (claim != null && claim.memory == null && reserve(claim, false)) {
            endWait();
        }
    }

    /** Returns true if the claim has its memory at once. */
    private boolean reserve(Claim claim, boolean holdsOthers) {
        long bytes = claim.bytes;
        Reservation reservation = budget.reserve(bytes, connection.loop().executor(), claim);
        reservation.received(Long.MAX_VALUE);
        claim.memory = reservation;
        if (reservation.isGranted()) {
            return true;
        }
        if (holdsOthers && overdrawnBytes > 0 && overdrawnBytes + bytes > overdraft.limitBytes()) {
            claim.close();
            throw tooMuch(bytes);
        }
        borrowing |= holdsOthers;
        if (holdsOthers && overdraft.acquire(this)) {
            overdraw(claim);
            return true;
        }
        waiting = claim;
        connection.gate().waitForMemory();
        return false;
    }

    private AmqpException tooMuch(long bytes) {
        return new AmqpException(
                ReplyCode.CONTENT_TOO_LARGE,
                ("no memory for a message of %s bytes: this connection's unfinished messages and"
                                + " transactions exceed the broker's pool by %s bytes, and the"
                                + " limit is %s; send fewer large messages at once")
                        .formatted(bytes, overdrawnBytes, overdraft.limitBytes()));
    }

    private void overdraw(Claim claim) {
        if (claim.memory != null) {
            claim.memory.close();
        }
        claim.memory = budget.charge(claim.bytes);
        claim.overdrawn = true;
        overdrawnBytes += claim.bytes;
    }

    @Override
    public void overdraftGranted() {
        try {
            connection.loop().executor().execute(this::useOverdraft);
        } catch (RejectedExecutionException loopHasEnded) {
            overdraft.release(this);
        }
    }

    private void useOverdraft() {
        Claim claim = waiting;
        if (claim != null && borrowing && overdraft.acquire(this)) {
            overdraw(claim);
            endWait();
        }
    }

    /** Reading resumes in a task of its own, because a channel may be closing just now. */
    private void endWait() {
        waiting = null;
        returnOverdraft();
        if (connection.isOpen()) {
            connection.loop().executor().execute(this::resume);
        }
    }

    private void resume() {
        if (waiting == null) {
            connection.gate().memoryGranted();
        }
    }

    /**
     * Passes the overdraft on when it is no longer needed. A connection's only open claim waits for
     * the pool, whose memory the other borrowers can release only with the overdraft.
     */
    private void returnOverdraft() {
        boolean needed = overdrawnBytes > 0 || (waiting != null && openClaims > 1);
        if (borrowing && !needed) {
            borrowing = false;
            overdraft.release(this);
        }
    }

    /**
     * Counts a delivery that was just written until the socket has taken it. Queues hand out no
     * large message while the pool for deliveries is exhausted, which bounds these bytes.
     */
    public void delivered(int bytes) {
        if (bytes > MemoryBudget.SMALL_BYTES) {
            connection.outbox().whenSent(chargeDelivery(bytes)::close);
        }
    }

    /** Counts an unsent delivery until the result is closed, exactly once. */
    public Registration chargeDelivery(int bytes) {
        Registration memory = budget.chargeDelivery(bytes);
        unsentDeliveries++;
        return () -> {
            unsentDeliveries--;
            memory.close();
        };
    }

    /** Returns true if the pool has no room for a delivery of this size now. */
    public boolean isShortOf(int bytes) {
        boolean isShort = bytes > MemoryBudget.SMALL_BYTES && !budget.hasDeliveryRoom(bytes);
        if (isShort) {
            connection.loop().usage().deliveryShortages().incrementAndGet();
            knownShortages++;
        }
        return isShort;
    }

    private boolean isPublishPoolExhausted() {
        try (Registration probe = budget.tryReserve(0)) {
            return probe == null;
        }
    }

    /** Called each second. Returns true if the client keeps others waiting without progress. */
    boolean tick() {
        int shortages = connection.loop().usage().deliveryShortages().get();
        boolean streamWaits = shortages != knownShortages;
        knownShortages = shortages;
        int granted = waiting != null && waiting.open ? openClaims - 1 : openClaims;
        boolean excused = connection.isHeldBack() && !connection.loop().isLowOnDisk();
        boolean holdsClaims = granted > 0 && !excused;
        if (unsentDeliveries == 0 && !holdsClaims) {
            secondsHolding = 0;
            return false;
        }
        long transferred =
                connection.receivedBytes()
                        + connection.outbox().sentBytes()
                        - connection.connection().channel().bytesBeforeWritable();
        if (secondsHolding == 0 || transferred - transferredBefore >= MIN_PROGRESS_BYTES) {
            secondsHolding = 0;
            transferredBefore = transferred;
        }
        return ++secondsHolding > PERIOD_SECONDS
                && ((holdsClaims && isPublishPoolExhausted())
                        || (unsentDeliveries > 0 && (streamWaits || !budget.hasDeliveryRoom(0))));
    }

    /** The reason for which a connection is closed after {@link #tick} returned true. */
    static AmqpException stallError() {
        return new AmqpException(
                ReplyCode.RESOURCE_ERROR,
                ("this connection holds memory that other clients wait for, and has transferred"
                                + " less than %s bytes in %s s; finish large messages and"
                                + " transactions sooner, and read deliveries")
                        .formatted(MIN_PROGRESS_BYTES, PERIOD_SECONDS));
    }
}
