// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/**
 * Reserves memory for the frame that a connection is receiving. The connection stops reading while
 * it {@linkplain #isWaiting waits} for the memory, but keeps the bytes that were already in flight.
 * Used on the connection's event loop.
 */
public final class FrameReservation implements MemoryBudget.Holder {
    /**
     * The number of bytes that must arrive before memory is reserved, so that a declared length
     * alone reserves nothing.
     */
    private static final int UNRESERVED_BYTES = 2 * 1024;

    private final MemoryBudget budget;
    private final Executor loop;
    private final Reader reader;
    private MemoryBudget.@Nullable Reservation reservation;
    private int reportedBytes;
    private boolean complete;

    /** The connection that receives the frames. */
    public interface Reader {
        /** Called when the wait for memory has ended. The connection resumes reading. */
        void memoryGranted();

        /**
         * Called when the frame arrives too slowly while other connections wait for memory. The
         * connection closes, unless it has paused reading for a reason of its own.
         */
        void frameStalled(Refusal refusal);

        /** Returns false if the client has not logged in yet, so that it must not delay others. */
        default boolean isLoggedIn() {
            return true;
        }
    }

    public FrameReservation(MemoryBudget budget, Executor loop, Reader reader) {
        this.budget = budget;
        this.loop = loop;
        this.reader = reader;
    }

    /** Returns true if an incomplete frame needs a reservation before more of it is read. */
    public static boolean isNeeded(int frameBytes, int arrivedBytes) {
        return frameBytes > MemoryBudget.TINY_BYTES && arrivedBytes > UNRESERVED_BYTES;
    }

    /**
     * Reports how much of an incomplete frame has arrived.
     *
     * @return true if memory is reserved for the whole frame
     */
    public boolean arriving(int frameBytes, int arrivedBytes) {
        if (!isNeeded(frameBytes, arrivedBytes)) {
            return false;
        }
        releaseCompleted();
        if (reservation == null) {
            reservation = reserve(frameBytes);
        }
        reservation.received(arrivedBytes - reportedBytes);
        reportedBytes = arrivedBytes;
        return reservation.isGranted();
    }

    private MemoryBudget.Reservation reserve(int frameBytes) {
        if (!reader.isLoggedIn()) {
            return budget.reserveBeforeLogin(frameBytes, loop, this);
        }
        return frameBytes > MemoryBudget.SMALL_BYTES
                ? budget.reserve(frameBytes, loop, this)
                : budget.reserveSmall(frameBytes, loop, this);
    }

    /** Reports that the frame is whole. Its memory stays reserved until it is released. */
    public void arrived() {
        if (isWaiting()) {
            release(); // the rest was in the socket when the client closed it
            loop.execute(reader::memoryGranted);
        } else if (reservation != null) {
            reservation.received(Long.MAX_VALUE);
            complete = true;
        }
    }

    /** Returns true if the connection must not read. */
    public boolean isWaiting() {
        return reservation != null && !reservation.isGranted();
    }

    /** Returns true if memory is reserved or awaited. */
    public boolean isActive() {
        return reservation != null;
    }

    /** Hands over the reservation of the frame that has arrived, or returns null if it has none. */
    public @Nullable Registration take() {
        Registration taken = reservation;
        reservation = null;
        reportedBytes = 0;
        complete = false;
        return taken;
    }

    /**
     * Releases the memory of a complete frame. Call it once the broker has taken over the frame's
     * content.
     */
    public void releaseCompleted() {
        if (complete) {
            release();
        }
    }

    /** Releases the memory, or gives up waiting for it. */
    public void release() {
        Registration taken = take();
        if (taken != null) {
            taken.close();
        }
    }

    @Override
    public void granted() {
        reader.memoryGranted();
    }

    @Override
    public void stalled(Refusal refusal) {
        if (!complete) {
            reader.frameStalled(refusal);
        }
    }
}
