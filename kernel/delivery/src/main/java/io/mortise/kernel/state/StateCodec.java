// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * How the values of a {@link StateLog} change: the same code replays the log and follows what is
 * appended. A state that has changes, not only whole events, is a {@link FoldedState}.
 *
 * @param <V> the state under one key; may be mutable
 */
public interface StateCodec<V> {
    /**
     * Applies an event. An event that makes no sense for the state changes nothing.
     *
     * @param current null if there is none
     * @param event borrowed; null deletes
     * @return the state now, null for none
     */
    @Nullable V apply(String key, @Nullable V current, @Nullable ByteBuf event);

    /** Whether an event makes a state of nothing; others only change one. */
    default boolean begins(ByteBuf event) {
        return whole(event);
    }

    /** Returns the whole state to write when a whole event is applied to the current state. */
    default ByteBuf instead(@Nullable V current, ByteBuf event) {
        return event;
    }

    /**
     * Returns true if a whole event must not replace the current state. Such an event is not
     * written, and it is confirmed when the current state is durable.
     */
    default boolean outdated(V current, ByteBuf event) {
        return false;
    }

    /** Decodes a whole state that {@link #encode} wrote, without any side effect. */
    default V decode(String key, ByteBuf whole) {
        return Objects.requireNonNull(apply(key, null, whole));
    }

    /**
     * Called after a whole event was applied, with the offset of its record. A state that does not
     * keep the event in memory gets it back with {@link StateLog#read}.
     */
    default void located(V state, long offset) {}

    /** Whether nothing is expected to change for a while: it is written whole then. */
    default boolean resting(V state) {
        return false;
    }

    /**
     * Returns true if the state must stay an object in memory while it is not in use. Other resting
     * states are packed, or moved to the index.
     */
    default boolean awake(V state) {
        return true;
    }

    /** When it wants to be looked at; {@link Long#MAX_VALUE} for never. */
    default long deadlineMillis(V state) {
        return Long.MAX_VALUE;
    }

    /**
     * Adds what a state counts for to the sums of {@link StateLog#tally}. Asked before and after
     * every event, so it is quick for states that have many.
     *
     * @param sign 1, or -1 to take it away
     * @param sums {@link StateLog#TALLIES} of them; an index keeps them by their place
     */
    default void tally(V state, int sign, long[] sums) {}

    /** Whether it becomes obsolete by itself. */
    default boolean fades(V state) {
        return false;
    }

    /** Whether it is, and may be deleted. */
    default boolean obsolete(V state, long nowMillis) {
        return false;
    }

    /** Whether an event says all there is to say, whatever the state was before. */
    boolean whole(ByteBuf event);

    /** What an operator is to know of states whose events were damaged. */
    String afterDamage();

    /**
     * Appends an event that, applied to anything, gives {@code state}.
     *
     * @return false if not all of it is known here: who has it was asked to note it whole
     */
    boolean encode(String key, V state, ByteBuf out);
}
