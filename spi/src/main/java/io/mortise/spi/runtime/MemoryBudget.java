// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;

/**
 * The memory that clients may make the broker use, shared by all protocols. Long-lived state is
 * {@linkplain #admit admitted} while the live heap is below a limit. Large frames and bodies in
 * transit are {@linkplain #reserve reserved} from one pool. Any thread may call; no method blocks.
 */
@ProviderType
public interface MemoryBudget {
    /** Admits everything and grants every reservation at once. */
    @SuppressWarnings("ClassInitializationDeadlock") // nothing else initializes that class
    MemoryBudget UNLIMITED = new UnlimitedMemory();

    /** Frames and bodies up to this size never wait behind larger ones. */
    int SMALL_BYTES = 128 * 1024;

    /** Frames up to this size need no reservation, so they never wait. */
    int TINY_BYTES = 8 * 1024;

    /**
     * Decides whether new long-lived state may be created. Call it only for requests that add
     * state: not for those that use, replace or delete it, and not while state is recovered. It
     * costs a volatile read unless it refuses.
     *
     * @param what the state for the refusal's message, such as {@code "a new session"}
     * @return null if the state may be created, else a {@code QUOTA_EXCEEDED} refusal
     */
    @Nullable Refusal admit(String what);

    /**
     * Returns true if {@link #admit} would refuse, without counting a refusal. It lets a caller
     * skip the look-up of whether a request adds state.
     */
    default boolean isFull() {
        return admit("new state") != null;
    }

    /**
     * Reserves the whole declared size of a frame or body. If the result is not {@linkplain
     * Reservation#isGranted granted}, the caller stops reading until {@link Holder#granted} is
     * called. Reservations are granted in the order of these calls. One that is larger than the
     * pool is granted when the pool is nearly unused.
     *
     * <p>A connection that needs to read on to complete one reservation must not wait for another,
     * which could deadlock. It uses {@link #tryReserve} or {@link #charge} for the second.
     *
     * @param loop runs the calls to {@code holder}, none of them after the reservation was closed
     *     on that loop
     */
    Reservation reserve(long bytes, Executor loop, Holder holder);

    /**
     * As {@link #reserve}, for a frame between {@link #TINY_BYTES} and {@link #SMALL_BYTES}. Such
     * frames have a pool of their own, and wait only if very many connections send them at once.
     */
    default Reservation reserveSmall(long bytes, Executor loop, Holder holder) {
        return UNLIMITED.reserve(bytes, loop, holder);
    }

    /**
     * As {@link #reserve}, for a client that has not logged in. Such clients share a smaller pool
     * of their own, so they cannot delay those that have.
     */
    default Reservation reserveBeforeLogin(long bytes, Executor loop, Holder holder) {
        return reserve(bytes, loop, holder);
    }

    /**
     * Reserves bytes if that is possible without waiting and without overtaking a caller that
     * waits.
     *
     * @return closed to release the bytes; null if they are not available now
     */
    @Nullable Registration tryReserve(long bytes);

    /**
     * Counts bytes that cannot wait, even beyond the pool's size, so that other reservations wait
     * for them. The caller must bound such bytes itself.
     *
     * @return closed to release the bytes
     */
    Registration charge(long bytes);

    /**
     * Returns how many more bytes unsent responses may hold; zero or less if slow consumers hold
     * all of them. Then a consumer should get only the least that lets it advance. Responses have a
     * pool of their own, so that consumers and publishers never wait for each other.
     */
    default long responseRoom() {
        return Long.MAX_VALUE;
    }

    /**
     * Counts the bytes of a response against {@link #responseRoom}.
     *
     * @return closed when the response was sent or dropped
     */
    default Registration chargeResponse(long bytes) {
        return () -> {};
    }

    /** Bytes of the pool, granted or awaited. Closing releases them or gives up the wait. */
    @ProviderType
    interface Reservation extends Registration {
        /**
         * Returns true if the bytes may be used. If {@link #reserve} could not grant them at once,
         * this turns true on the holder's loop, just before {@link Holder#granted}.
         */
        boolean isGranted();

        /**
         * Reports that more of the reserved bytes have arrived. Once all have, the reservation is
         * never reported as stalled; {@code Long.MAX_VALUE} says so at once.
         */
        void received(long bytes);
    }

    /** The connection that made a reservation. Called on its event loop. */
    interface Holder {
        /** Called when a reservation that had to wait is granted. The connection reads again. */
        void granted();

        /**
         * Called when other reservations wait and the bytes of this one arrive too slowly. The
         * holder closes the connection and the reservation, unless it has stopped reading for a
         * reason of its own. The call is repeated while the condition lasts.
         */
        void stalled(Refusal refusal);
    }
}
