// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.spi.broker.PublishCallback;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * One event loop's writer for a {@link StateLog}. The events of a loop iteration are batched by
 * shard. A state changes when its event is appended, at the end of the iteration. Confined to that
 * event loop.
 */
public final class StateWriter<V> {
    private final StateLog<V> log;
    private final LoopTurn turn;
    private final Map<Integer, ShardWriter<V>> writers = new HashMap<>();

    /** Creates a writer for the event loop of {@code turn}. */
    public StateWriter(StateLog<V> log, LoopTurn turn) {
        this.log = log;
        this.turn = turn;
    }

    /** Returns the end-of-iteration task queue of the event loop. */
    public LoopTurn turn() {
        return turn;
    }

    /** Runs {@code then} when every event of the key has been appended or refused. */
    public void settle(String key, Runnable then) {
        turn.run();
        ShardWriter<V> writer = writers.get(log.shard(key).index);
        if (writer != null && writer.blocked()) {
            writer.whenOpen(then);
        } else {
            then.run();
        }
    }

    /**
     * Appends an event.
     *
     * @param event the borrowed event, or null to delete the key
     * @param callback called on the event loop when the event is durable; may be null
     */
    public void append(String key, @Nullable ByteBuf event, @Nullable PublishCallback callback) {
        StateLog.Shard<V> shard = log.shard(key);
        ShardWriter<V> writer = writers.get(shard.index);
        if (writer == null) {
            writer = new ShardWriter<>(log, shard, turn);
            writers.put(shard.index, writer);
        }
        writer.append(key, event == null ? null : ByteBufUtil.getBytes(event), callback);
    }
}
