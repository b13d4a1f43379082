// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.state.StateLog.Shard;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/** What the events of a {@link StateLog} make of the states in memory, replayed or new. */
final class ShardStates<V> {
    private final StateCodec<V> codec;
    private final @Nullable OffloadedStates<V> sleeping;

    ShardStates(StateCodec<V> codec, @Nullable OffloadedStates<V> sleeping) {
        this.codec = codec;
        this.sleeping = sleeping;
    }

    /** Changes the state under the shard's lock, which is held. */
    void apply(Shard<V> shard, String key, @Nullable ByteBuf event, long number, int slot) {
        V before = shard.states.get(key);
        if (sleeping != null) {
            sleeping.changing(shard, key, before);
        }
        tally(shard, before, -1);
        V state = codec.apply(key, before, event);
        tally(shard, state, 1);
        if (state == null) {
            shard.states.remove(key);
            return;
        }
        shard.states.put(key, state);
        if (codec.fades(state)) {
            shard.fading.add(key);
        }
        if (state instanceof FoldedState folded) {
            if (slot < 0) {
                shard.unfolded.remove(key);
                folded.folded(event == null ? 0 : event.readableBytes());
            } else {
                folded.changed(number, slot, event == null ? 0 : event.readableBytes());
                if (folded.foldDue() || codec.resting(state)) {
                    shard.unfolded.add(key);
                }
            }
        }
    }

    /** Takes a state away, under the shard's lock, which is held. */
    void remove(Shard<V> shard, String key) {
        if (sleeping != null) {
            sleeping.changing(shard, key, shard.states.get(key));
        }
        V removed = shard.states.remove(key);
        tally(shard, removed, -1);
        codec.apply(key, removed, null);
    }

    private void tally(Shard<V> shard, @Nullable V state, int sign) {
        if (state != null) {
            codec.tally(state, sign, shard.tallies);
        }
    }

    /** Takes all of a shard away. */
    void clear(Shard<V> shard) {
        shard.lock.lock();
        try {
            for (String key : List.copyOf(shard.states.keySet())) {
                remove(shard, key);
            }
            shard.unfolded.clear();
            shard.fading.clear();
            Arrays.fill(shard.tallies, 0);
            if (sleeping != null) {
                sleeping.cleared(shard);
            }
        } finally {
            shard.lock.unlock();
        }
    }
}
