// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.state.StateLog.Shard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the topic of a {@link StateLog} small. Writes snapshots of states with many changes, which
 * supersede those changes, and deletes obsolete states. A later call retries refused appends. The
 * caller holds the shard's lock.
 */
final class StateLogCleaner<V> {
    /**
     * The maximum number of change slots of an idle state that are left in the log. Later changes
     * reuse them.
     */
    private static final int KEPT_SLOTS = 4;

    private static final int FOLD_BYTES = 256 * 1024;
    private static final int MAX_DELETIONS_PER_BATCH = 1_000;

    /**
     * The number of states that are not obsolete yet and go to the end of the queue in one batch.
     * Otherwise a state that is renewed all the time would keep all states behind it.
     */
    private static final int MAX_PASSED = 100;

    private final StateCodec<V> codec;
    private final ShardStates<V> states;
    private final StateAppends<V> appends;

    StateLogCleaner(StateCodec<V> codec, ShardStates<V> states, StateAppends<V> appends) {
        this.codec = codec;
        this.states = states;
        this.appends = appends;
    }

    /** Writes the snapshots that are due. */
    void fold(Shard<V> shard) {
        while (!shard.unfolded.isEmpty()) {
            StateRecords records = appends.records();
            List<Whole> written = new ArrayList<>();
            for (String key : shard.unfolded) {
                if (records.sizeBytes() > FOLD_BYTES) {
                    break;
                }
                written.add(write(records, key, shard.states.get(key)));
            }
            if (appends.append(shard, records, Runnable::run, null).refusal() != null) {
                return;
            }
            for (Whole each : written) {
                shard.unfolded.remove(each.key);
                each.done();
                states.packIfUnused(shard, each.key);
            }
        }
    }

    /** A snapshot that was written. */
    private record Whole(String key, @Nullable IncrementalState state, int bytes, int slots) {
        void done() {
            if (state != null && bytes == 0) {
                state.asked();
            } else if (state != null) {
                state.folded(bytes);
                state.slots = slots;
            }
        }
    }

    private Whole write(StateRecords records, String key, @Nullable V state) {
        if (!(state instanceof IncrementalState folded) || !folded.changed()) {
            return new Whole(key, null, 0, 0);
        }
        int before = folded.slots;
        boolean sweep = before > KEPT_SLOTS && codec.isIdle(state);
        folded.slots = sweep ? 0 : before;
        ByteBuf whole = Unpooled.buffer();
        boolean known = codec.encode(key, state, whole);
        int slots = folded.slots;
        folded.slots = before;
        if (!known) {
            return new Whole(key, folded, 0, before);
        }
        records.whole(key, whole);
        if (sweep) {
            records.deleteChanges(key, before);
        }
        return new Whole(key, folded, whole.readableBytes(), slots);
    }

    /** Deletes a batch of obsolete states, and returns true if there may be more. */
    boolean deleteFaded(Shard<V> shard, long now) {
        StateRecords records = appends.records();
        List<String> gone = new ArrayList<>();
        Set<String> waiting = new LinkedHashSet<>();
        while (!shard.fading.isEmpty()
                && gone.size() < MAX_DELETIONS_PER_BATCH
                && waiting.size() < MAX_PASSED) {
            String key = shard.fading.element();
            V state = shard.states.get(key);
            if (state != null && codec.canExpire(state)) {
                if (codec.obsolete(state, now)) {
                    gone.add(key);
                    records.delete(key, 0);
                } else {
                    waiting.add(key);
                }
            }
            shard.fading.remove();
        }
        shard.fading.addAll(waiting);
        if (appends.append(shard, records, Runnable::run, null).refusal() != null) {
            shard.fading.addAll(gone);
            return false;
        }
        gone.forEach(key -> states.remove(shard, key));
        return gone.size() == MAX_DELETIONS_PER_BATCH;
    }
}
