// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.state.StateLog.Shard;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Partition.AppendResult;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Encodes the events of a {@link StateLog} as records and appends them to its topic. */
final class StateAppends<V> {
    /** An epoch that no log has. It makes appends fail while the states are being loaded. */
    private static final int NO_EPOCH = Integer.MAX_VALUE;

    private final StateLog<V> log;
    private final StateCodec<V> codec;
    private final ShardStates<V> states;
    private final Consumer<Shard<V>> fenced;

    /**
     * Creates the appender.
     *
     * @param fenced called when a shard's leader epoch differs from the one under which its states
     *     were loaded
     */
    StateAppends(
            StateLog<V> log,
            StateCodec<V> codec,
            ShardStates<V> states,
            Consumer<Shard<V>> fenced) {
        this.log = log;
        this.codec = codec;
        this.states = states;
        this.fenced = fenced;
    }

    /**
     * Appends events and applies them. The caller holds the shard's lock.
     *
     * @param callback called when the events are durable; may be null
     */
    AppendResult append(
            Shard<V> shard,
            List<ShardWriter.Event> events,
            Executor executor,
            @Nullable AppendCallback callback) {
        StateRecords records = records();
        Map<String, Integer> before = new HashMap<>();
        List<Applied> applied = new ArrayList<>(events.size());
        for (ShardWriter.Event event : events) {
            Applied next = record(shard, records, event, before);
            if (next != null) {
                applied.add(next);
            }
        }
        AppendResult result = append(shard, records, executor, callback);
        if (result.refusal() == null) {
            for (Applied each : applied) {
                long offset = result.baseOffset() + each.index;
                states.apply(shard, each.key, each.event, each.number, each.slot, offset);
            }
        }
        return result;
    }

    /** An event, and the number, slot and index in its batch that it was written with. */
    private record Applied(String key, @Nullable ByteBuf event, long number, int slot, int index) {}

    private @Nullable Applied record(
            Shard<V> shard,
            StateRecords records,
            ShardWriter.Event event,
            Map<String, Integer> before) {
        String key = event.key();
        V state = states.unpack(shard, key);
        int index = records.count();
        IncrementalState folded = state instanceof IncrementalState known ? known : null;
        byte[] bytes = event.bytes();
        if (bytes == null) {
            records.delete(key, folded == null ? 0 : folded.slots);
            return new Applied(key, null, 0, -1, index);
        }
        ByteBuf given = Unpooled.wrappedBuffer(bytes);
        if (codec.isSnapshot(given)) {
            if (state != null && codec.outdated(state, given)) {
                // This record has no effect, but its confirmation waits for the earlier ones.
                records.deleteChanges(key, 1);
                return null;
            }
            ByteBuf whole = codec.snapshotToWrite(state, given);
            records.whole(key, whole);
            return new Applied(key, whole, 0, -1, index);
        }
        int count = before.getOrDefault(key, 0);
        if (state == null && count == 0 && !codec.begins(given)) {
            return null; // a change of a state that no longer exists
        }
        before.put(key, count + 1);
        long number = (folded == null ? 0 : folded.number) + count + 1;
        int slot = (folded == null ? 0 : folded.nextSlot()) + count;
        records.change(key, slot, number, given);
        return new Applied(key, given, number, slot, index);
    }

    StateRecords records() {
        return new StateRecords(Unpooled.buffer(512), log.services().clock().wallMillis());
    }

    /** Appends records without changing any state. */
    AppendResult append(
            Shard<V> shard,
            StateRecords records,
            Executor executor,
            @Nullable AppendCallback callback) {
        if (records.count() == 0) {
            if (callback != null) {
                executor.execute(() -> callback.completed(null));
            }
            return new AppendResult(-1, -1, -1, false, null);
        }
        Partition partition = log.partition(shard);
        if (partition == null) {
            return AppendResult.refused(
                    new Refusal(
                            Reason.NOT_LEADER,
                            "shard "
                                    + shard.index
                                    + " of "
                                    + log.name()
                                    + " is not open or is not led by this node"));
        }
        AppendResult result =
                partition.append(
                        records.finish(),
                        shard.epoch == -1 ? NO_EPOCH : shard.epoch,
                        Partition.Origin.BROKER,
                        callback == null ? AckLevel.SEQUENCED : AckLevel.DURABLE,
                        executor,
                        callback);
        Refusal refusal = result.refusal();
        if (refusal == null) {
            shard.end = result.endOffset();
        } else if (refusal.reason() == Reason.FENCED_EPOCH && shard.epoch != -1) {
            fenced.accept(shard);
        }
        return result;
    }
}
