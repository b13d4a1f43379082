// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;

/**
 * Limits the memory that the broker uses on behalf of clients, across all protocols. Long-lived
 * state is {@linkplain #admit admitted} while the live heap is below a limit. Large frames and
 * bodies in transit are {@linkplain #reserve reserved} from one pool. Methods may be called from
 * any thread, and none of them blocks.
 */
@ProviderType
public interface MemoryBudget {
    /** A budget that admits everything and grants every reservation immediately. */
    @SuppressWarnings("ClassInitializationDeadlock") // only this field initializes UnlimitedMemory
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
     * @param what a description of the state for the refusal's message, such as {@code "a new
     *     session"}
     * @return null if the state may be created, otherwise a {@code QUOTA_EXCEEDED} refusal
     */
    @Nullable Refusal admit(String what);

    /**
     * Returns true if {@link #admit} would refuse, without counting a refusal. While this returns
     * false, a caller need not determine whether a request adds state.
     */
    boolean isFull();

    /**
     * Reserves the whole declared size of a frame or body. If the result is not {@linkplain
     * Reservation#isGranted granted}, the caller stops reading until {@link Holder#granted} is
     * called. Reservations are granted in the order of these calls. A reservation that is larger
     * than the pool is granted when the pool is nearly unused.
     *
     * <p>A connection that must keep reading to complete one reservation must not wait for another,
     * because that could deadlock. It uses {@link #tryReserve} or {@link #charge} for the second.
     *
     * @param loop runs the calls to {@code holder}. No call is made after the reservation was
     *     closed on that loop
     */
    Reservation reserve(long bytes, Executor loop, Holder holder);

    /**
     * Reserves memory like {@link #reserve}, for a frame between {@link #TINY_BYTES} and {@link
     * #SMALL_BYTES}. Such frames have their own pool, and wait only if very many connections send
     * them at once.
     */
    Reservation reserveSmall(long bytes, Executor loop, Holder holder);

    /**
     * Reserves memory like {@link #reserve}, for a client that has not logged in. Such clients
     * share a separate, smaller pool, so they cannot delay authenticated clients.
     */
    Reservation reserveBeforeLogin(long bytes, Executor loop, Holder holder);

    /**
     * Reserves bytes if that is possible without waiting and without overtaking a waiting caller.
     *
     * @return a registration that releases the bytes when it is closed, or null if they are not
     *     available now
     */
    @Nullable Registration tryReserve(long bytes);

    /**
     * Accounts for bytes that cannot wait, even if that exceeds the pool's size, so that other
     * reservations wait for them. The caller must limit such bytes itself.
     *
     * @return a registration that releases the bytes when it is closed
     */
    Registration charge(long bytes);

    /**
     * Reserves memory like {@link #reserve}, for a large message that a queue delivers. Deliveries
     * have their own pool, because a publisher with an open transaction may keep its memory until
     * it gets its next delivery.
     */
    Reservation reserveDelivery(long bytes, Executor loop, Holder holder);

    /** Accounts for an unsent delivery like {@link #charge}, in the pool for deliveries. */
    Registration chargeDelivery(long bytes);

    /** Returns true if {@link #reserveDelivery} would grant these bytes immediately. */
    boolean hasDeliveryRoom(long bytes);

    /**
     * Returns how many more bytes unsent responses may occupy. The result is zero or negative if
     * slow consumers have exhausted the pool, and a consumer should then get only the minimum that
     * lets it make progress. Responses have their own pool, so that consumers and publishers never
     * wait for each other.
     */
    long responseRoom();

    /**
     * Counts the bytes of a response against {@link #responseRoom}.
     *
     * @return a registration that must be closed when the response has been sent or dropped
     */
    Registration chargeResponse(long bytes);

    /**
     * A granted or pending reservation of bytes. Closing it releases the bytes or cancels the wait.
     */
    @ProviderType
    interface Reservation extends Registration {
        /**
         * Returns true if the bytes may be used. If {@link #reserve} could not grant them
         * immediately, this becomes true on the holder's event loop, just before {@link
         * Holder#granted} is called.
         */
        boolean isGranted();

        /**
         * Reports that more of the reserved bytes have arrived. Once all have arrived, the
         * reservation is never reported as stalled.
         *
         * @param bytes the number of bytes since the previous call, or {@code Long.MAX_VALUE} to
         *     report that all have arrived
         */
        void received(long bytes);
    }

    /** The connection that made a reservation. Its methods are called on its event loop. */
    interface Holder {
        /** Called when a pending reservation is granted. The connection should resume reading. */
        void granted();

        /**
         * Called when other reservations are waiting and the bytes of this one arrive too slowly.
         * The holder should close the connection and the reservation, unless it has itself paused
         * reading for another reason. The call is repeated while the condition lasts.
         */
        void stalled(Refusal refusal);
    }
}
