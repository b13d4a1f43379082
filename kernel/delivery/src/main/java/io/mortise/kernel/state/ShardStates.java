// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.state.StateLog.Shard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Applies the replayed or newly appended events of a {@link StateLog} to the states in memory. */
final class ShardStates<V> {
    /**
     * A snapshot above this size is re-encoded, because it may be in an older and longer format.
     */
    private static final int SMALL_BYTES = 192;

    private final StateCodec<V> codec;
    private final @Nullable OffloadedStates<V> sleeping;

    ShardStates(StateCodec<V> codec, @Nullable OffloadedStates<V> sleeping) {
        this.codec = codec;
        this.sleeping = sleeping;
    }

    /** Returns the state of a key in order to change it. The caller holds the shard's lock. */
    @Nullable V unpack(Shard<V> shard, String key) {
        V state = shard.states.get(key);
        ByteBuf whole = state == null ? shard.packed.remove(key) : null;
        if (whole != null) {
            state = codec.decode(key, whole);
            ((IncrementalState) state).folded(whole.readableBytes());
            shard.states.put(key, state);
        }
        return state;
    }

    /**
     * Packs an unused state that has no changes since its snapshot, unless an index stores unused
     * states.
     */
    void packIfUnused(Shard<V> shard, String key) {
        V state = shard.states.get(key);
        if (state != null && isPackable(state)) {
            pack(shard, key, state, encode(key, state));
        }
    }

    private boolean isPackable(V state) {
        return sleeping == null
                && state instanceof IncrementalState folded
                && !folded.changed()
                && codec.isIdle(state)
                && !codec.mustStayInMemory(state);
    }

    private ByteBuf encode(String key, V state) {
        ByteBuf whole = Unpooled.buffer();
        codec.encode(key, state, whole);
        return whole;
    }

    private void pack(Shard<V> shard, String key, V state, ByteBuf whole) {
        shard.packed.add(key, codec.deadlineMillis(state), whole);
        shard.states.remove(key);
    }

    /**
     * Applies an event to a state. The caller holds the shard's lock.
     *
     * @param slot the slot of a change, or -1 for a snapshot or a deletion
     * @param offset the offset of the event's record
     */
    void apply(
            Shard<V> shard,
            String key,
            @Nullable ByteBuf event,
            long number,
            int slot,
            long offset) {
        V before = unpack(shard, key);
        if (sleeping != null) {
            sleeping.changing(shard, key, before);
        }
        tally(shard, before, -1);
        V state = codec.apply(key, before, event);
        tally(shard, state, 1);
        if (state == null) {
            shard.states.remove(key);
            shard.unfolded.remove(key);
            return;
        }
        shard.states.put(key, state);
        if (slot < 0) {
            codec.located(state, offset);
        }
        if (codec.canExpire(state)) {
            shard.fading.add(key);
        }
        if (state instanceof IncrementalState folded) {
            if (slot < 0) {
                shard.unfolded.remove(key);
                folded.folded(event == null ? 0 : event.readableBytes());
                if (event != null && isPackable(state)) {
                    pack(
                            shard,
                            key,
                            state,
                            event.readableBytes() <= SMALL_BYTES ? event : encode(key, state));
                }
            } else {
                folded.changed(number, slot, event == null ? 0 : event.readableBytes());
                if (folded.isSnapshotDue() || codec.isIdle(state)) {
                    shard.unfolded.add(key);
                }
            }
        }
    }

    /** Removes a state. The caller holds the shard's lock. */
    void remove(Shard<V> shard, String key) {
        unpack(shard, key);
        if (sleeping != null) {
            sleeping.changing(shard, key, shard.states.get(key));
        }
        V removed = shard.states.remove(key);
        shard.unfolded.remove(key);
        tally(shard, removed, -1);
        codec.apply(key, removed, null);
    }

    private void tally(Shard<V> shard, @Nullable V state, int sign) {
        if (state != null) {
            codec.tally(state, sign, shard.tallies);
        }
    }

    /** Drops the keys of deleted states from the fading ones, as only the leader's cleaner does. */
    void pruneFading(Shard<V> shard) {
        shard.lock.lock();
        try {
            if (shard.fading.size() > 2 * shard.prunedFading) {
                Set<String> seen = new HashSet<>();
                shard.fading.removeIf(key -> !canExpire(shard.states.get(key)) || !seen.add(key));
                shard.prunedFading = shard.fading.size();
            }
        } finally {
            shard.lock.unlock();
        }
    }

    private boolean canExpire(@Nullable V state) {
        return state != null && codec.canExpire(state);
    }

    /** Removes all states of a shard. */
    void clear(Shard<V> shard) {
        shard.lock.lock();
        try {
            for (String key : List.copyOf(shard.states.keySet())) {
                remove(shard, key);
            }
            shard.packed.clear();
            shard.unfolded.clear();
            shard.fading.clear();
            shard.followed = null;
            Arrays.fill(shard.tallies, 0);
            if (sleeping != null) {
                sleeping.cleared(shard);
            }
        } finally {
            shard.lock.unlock();
        }
    }
}
