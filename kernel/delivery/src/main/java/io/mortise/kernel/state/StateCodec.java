// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Defines how events change the values of a {@link StateLog}. The same code handles replayed and
 * newly appended events. A state with incremental changes, and not only snapshots, is a {@link
 * IncrementalState}.
 *
 * @param <V> the state under one key; may be mutable
 */
public interface StateCodec<V> {
    /** The number of sums that a codec may maintain over its states. */
    int TALLIES = 3;

    /**
     * Applies an event. An event that is invalid for the state changes nothing.
     *
     * @param current the current state, or null if there is none
     * @param event the borrowed event, or null to delete the state
     * @return the new state, or null if there is none
     */
    @Nullable V apply(String key, @Nullable V current, @Nullable ByteBuf event);

    /** Returns true if the event can create a state. Other events only change an existing state. */
    default boolean begins(ByteBuf event) {
        return isSnapshot(event);
    }

    /** Returns the snapshot to write when a snapshot event is applied to the current state. */
    default ByteBuf snapshotToWrite(@Nullable V current, ByteBuf event) {
        return event;
    }

    /**
     * Returns true if a snapshot event must not replace the current state. Such an event is not
     * written, and it is confirmed when the current state is durable.
     */
    default boolean outdated(V current, ByteBuf event) {
        return false;
    }

    /** Decodes a snapshot that {@link #encode} wrote, without any side effect. */
    default V decode(String key, ByteBuf whole) {
        return Objects.requireNonNull(apply(key, null, whole));
    }

    /**
     * Called after a snapshot event was applied, with the offset of its record. A state that does
     * not keep the event in memory can read it back with {@link StateLog#read}.
     */
    default void located(V state, long offset) {}

    /**
     * Returns true if the state is not expected to change soon, so that a snapshot should be
     * written.
     */
    default boolean isIdle(V state) {
        return false;
    }

    /**
     * Returns true if the state must stay an object in memory while it is not in use. Other idle
     * states are packed or moved to the index.
     */
    default boolean mustStayInMemory(V state) {
        return true;
    }

    /** Returns the time at which the state needs attention, or {@link Long#MAX_VALUE} for never. */
    default long deadlineMillis(V state) {
        return Long.MAX_VALUE;
    }

    /**
     * Adds a state's contribution to the sums of {@link StateLog#tally}. Called before and after
     * every event, so it must be fast for states with many events.
     *
     * @param sign 1 to add the contribution, or -1 to subtract it
     * @param sums the {@link #TALLIES} sums, which an index stores by array position
     */
    default void tally(V state, int sign, long[] sums) {}

    /** Returns true if the state becomes obsolete over time without a further event. */
    default boolean canExpire(V state) {
        return false;
    }

    /** Returns true if the state is obsolete and may be deleted. */
    default boolean obsolete(V state, long nowMillis) {
        return false;
    }

    /**
     * Returns true if the event is a snapshot, whose result does not depend on the previous state.
     */
    boolean isSnapshot(ByteBuf event);

    /** Returns a sentence that explains to an operator the consequences of damaged events. */
    String afterDamage();

    /**
     * Writes a snapshot event that produces {@code state} when applied to any state.
     *
     * @return false if the state is not fully known here, in which case its owner has been asked to
     *     write the snapshot
     */
    boolean encode(String key, V state, ByteBuf out);
}
