// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

/**
 * Reads one snapshot back from the log of its shard, for states that are not kept in memory. See
 * {@link StateCodec#located}.
 */
public final class StateRead implements LogCursor.Reader {
    /** Receives the result, once and on any thread. */
    @FunctionalInterface
    public interface Callback {
        /**
         * Called when the read has completed.
         *
         * @param state a copy of the state; null if the read failed, or if the record is damaged or
         *     was removed by compaction
         * @param failure the cause if the log cannot be read now, otherwise null
         */
        void completed(byte @Nullable [] state, @Nullable Refusal failure);
    }

    private final LogCursor cursor;
    private final String key;
    private final long offset;
    private final Callback callback;

    StateRead(
            Partition partition,
            DeliveryServices services,
            String key,
            long offset,
            Callback callback) {
        var anyThread = new LoopTurn(Runnable::run, services.buffers());
        this.cursor =
                new LogCursor(
                        anyThread, services.scheduler(), partition, Visibility.SEQUENCED, this);
        this.key = key;
        this.offset = offset;
        this.callback = callback;
    }

    void start() {
        FetchedBatches cached = cursor.read(offset, 1);
        if (cached != null) {
            loaded(cached);
        }
    }

    @Override
    public void loaded(FetchedBatches batches) {
        byte[] state;
        try (batches) {
            state =
                    batches.sizeInBytes() == 0
                            ? null
                            : find(((FetchedBatches.Memory) batches.parts().getFirst()).bytes());
        }
        callback.completed(state, null);
    }

    private byte @Nullable [] find(ByteBuf batch) {
        int index = batch.readerIndex();
        if (!BatchFormat.brokerBuilt(batch, index) || BatchFormat.compression(batch, index) != 0) {
            return null;
        }
        RecordCursor record = new RecordCursor();
        record.reset(batch, index);
        while (record.next()) {
            if (record.offset() == offset
                    && record.valueLength() > 0
                    && key.equals(batch.toString(record.keyIndex(), record.keyLength(), UTF_8))) {
                ByteBuf value = batch.slice(record.valueIndex(), record.valueLength());
                return ByteBufUtil.getBytes(StateRecords.whole(value));
            }
        }
        return null;
    }

    @Override
    public void lost(long from, long to) {
        callback.completed(null, null);
    }

    @Override
    public void resume() {
        // Called only after lost(), which has completed the read.
    }

    @Override
    public boolean onReadFailure(Refusal refusal) {
        boolean gone =
                refusal.reason() == Reason.CORRUPT
                        || refusal.reason() == Reason.OFFSET_OUT_OF_RANGE;
        callback.completed(null, gone ? null : refusal);
        return true;
    }
}
