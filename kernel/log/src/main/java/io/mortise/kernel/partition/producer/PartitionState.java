// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;

/**
 * The epoch, producer and transaction state of a partition at a given log end offset.
 *
 * @param offset the first offset that the state does not cover, where a replay starts
 */
public record PartitionState(
        long offset,
        EpochHistory epochs,
        ProducerStates producers,
        Transactions transactions,
        StubIndex stubs) {
    public static PartitionState empty(long offset) {
        return new PartitionState(
                offset,
                new EpochHistory(),
                new ProducerStates(),
                new Transactions(),
                new StubIndex());
    }

    /** Returns this state, which is not copied, as of a later offset. */
    public PartitionState at(long end) {
        return new PartitionState(end, epochs, producers, transactions, stubs);
    }

    /**
     * Updates the state with a producer's data batch, whose offsets are assigned.
     *
     * @param whole see {@link ProducerStates#remember}
     */
    public void remember(
            ByteBuffer batch, int at, long logAppendTimeMillis, long nowMillis, boolean whole) {
        long producerId = BatchHeader.producerId(batch, at);
        long base = BatchHeader.baseOffset(batch, at);
        ProducerState producer =
                producers.remember(
                        producerId,
                        BatchHeader.producerEpoch(batch, at),
                        BatchHeader.baseSequence(batch, at),
                        (int) (BatchHeader.lastOffset(batch, at) - base),
                        base,
                        logAppendTimeMillis,
                        nowMillis,
                        whole);
        boolean transactional =
                (BatchHeader.attributes(batch, at) & BatchHeader.TRANSACTIONAL) != 0;
        if (transactional && producer.openFrom() == ProducerState.NONE_OPEN) {
            producer.open(base);
            transactions.begin(producerId, base);
        }
    }

    /**
     * Updates the state with a stored batch of any kind.
     *
     * @param whole see {@link ProducerStates#remember}
     */
    public void replay(ByteBuffer batches, int at, long nowMillis, boolean whole) {
        long base = BatchHeader.baseOffset(batches, at);
        epochs.begin(BatchHeader.leaderEpoch(batches, at), base);
        stubs.add(batches, at);
        int attributes = BatchHeader.attributes(batches, at);
        if ((attributes & BatchHeader.CONTROL) != 0) {
            ByteBuffer batch = batches.slice(at, BatchHeader.sizeInBytes(batches, at));
            TransactionMarker marker = TransactionMarker.read(Unpooled.wrappedBuffer(batch), 0);
            if (marker != null) {
                remember(marker, base, nowMillis);
            }
        } else if (BatchHeader.producerId(batches, at) >= 0) {
            boolean appendTime = (attributes & BatchHeader.LOG_APPEND_TIME) != 0;
            long time = appendTime ? BatchHeader.maxTimestamp(batches, at) : -1;
            remember(batches, at, time, nowMillis, whole);
        }
    }

    /** Updates the state with the transaction marker at {@code offset}. */
    public void remember(TransactionMarker marker, long offset, long nowMillis) {
        transactions.addMarker(offset);
        long began = producers.remember(marker, nowMillis);
        if (began != ProducerState.NONE_OPEN) {
            transactions.end(marker.producerId(), began, offset, marker.commit());
        }
    }

    /** Removes all open transactions without recording an outcome. */
    public void forgetOpenTransactions() {
        producers.each((_, producer) -> producer.open(ProducerState.NONE_OPEN));
        transactions.forgetOpen();
    }

    /**
     * Serializes a snapshot that is independent of later changes. The caller must hold the
     * partition's lock.
     */
    public byte[] encode() {
        var target =
                ByteBuffer.allocate(
                        Long.BYTES
                                + epochs.encodedBytes()
                                + producers.encodedBytes()
                                + transactions.encodedBytes(stubs.end() == 0)
                                + stubs.encodedBytes());
        target.putLong(offset);
        epochs.encode(target);
        producers.encode(target);
        transactions.encode(target, stubs.end() == 0);
        stubs.encode(target);
        return target.array();
    }

    /** Returns the offset of a snapshot produced by {@link #encode}. */
    public static long offset(byte[] encoded) {
        return ByteBuffer.wrap(encoded).getLong();
    }

    public static PartitionState decode(ByteBuffer source) {
        long offset = source.getLong();
        EpochHistory epochs = EpochHistory.decode(source);
        ProducerStates producers = ProducerStates.decode(source);
        Transactions transactions = Transactions.decode(source);
        producers.each(
                (id, producer) -> {
                    if (producer.openFrom() != ProducerState.NONE_OPEN) {
                        transactions.begin(id, producer.openFrom());
                    }
                });
        return new PartitionState(
                offset, epochs, producers, transactions, StubIndex.decode(source));
    }
}
