// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.TransactionEnd;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * The partitions of a coordinator's internal topic. The coordinator is their only writer.
 * Thread-safe.
 */
public interface CoordinatorLog {
    /** Returns the number of partitions, which never changes. */
    int partitions();

    /**
     * Appends one record batch whose offsets start at 0; the log assigns the final offsets and
     * stamps the batch. Borrows the bytes.
     *
     * @param leaderEpoch the leader epoch that the caller expects the partition to have
     * @return the log end offset after the batch, which may not be durable yet
     * @throws org.apache.kafka.common.KafkaException if the append is refused; the type is the one
     *     that Kafka's log would throw
     */
    long append(int partition, int leaderEpoch, ByteBuffer batch);

    /** Appends a transaction marker. The epoch, result and errors are as for {@link #append}. */
    long endTransaction(int partition, int leaderEpoch, TransactionEnd end);

    /** Returns the name of the topic. */
    String name();

    /** Returns the leader epoch of a partition that this node leads. */
    int leaderEpoch(int partition);

    /** Notifies the listener of each new high watermark during the current leader epoch. */
    Registration onHighWatermark(int partition, LongConsumer listener);

    /** Returns the log start offset. */
    long startOffset(int partition);

    /** Returns the offset after the last appended record. */
    long endOffset(int partition);

    /** Returns the offset after the last durable record. */
    long highWatermark(int partition);

    /**
     * Reads from an offset, at most up to the log end. Blocks. The caller must close the result.
     */
    FetchedBatches read(int partition, long offset, int maxBytes);

    /**
     * Returns the next readable offset after corruption that a read of {@code offset} found, or -1
     * if there is none.
     */
    default long readableAfter(int partition, long offset) {
        return -1;
    }

    /** Deletes the records before an offset. Blocks until the deletion is durable. */
    void deleteBefore(int partition, long offset);

    /** Returns the maximum batch size that {@link #append} accepts, in bytes. */
    int maxBatchBytes();
}
