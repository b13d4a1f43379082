// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Partition.AppendResult;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

/**
 * Writes transactional records and markers directly to a partition, for tests in other packages.
 */
public final class Markers {
    private Markers() {}

    /**
     * Appends a record to a producer's transaction, which it begins if need be; told when durable,
     * on a thread of the log's.
     *
     * @param sequence how many records the producer has appended
     */
    public static AppendResult append(
            Partition partition,
            long producerId,
            int sequence,
            String value,
            AppendCallback callback) {
        ByteBuf batch = Batches.by(producerId, 0, sequence, value);
        batch.setShort(BatchHeader.ATTRIBUTES, BatchHeader.TRANSACTIONAL);
        batch.setInt(BatchHeader.CRC, Batches.crc(batch.nioBuffer()));
        return partition.append(
                batch, -1, Origin.CLIENT, AckLevel.DURABLE, Runnable::run, callback);
    }

    /** Commits a transaction; told when durable, on a thread of the log's. */
    public static AppendResult commit(
            Partition partition, long producerId, AppendCallback callback) {
        return end(partition, producerId, true, callback);
    }

    /** Ends a transaction; told when durable, on a thread of the log's. */
    public static AppendResult end(
            Partition partition, long producerId, boolean commit, AppendCallback callback) {
        var marker = new TransactionMarker(producerId, (short) 0, commit, 0);
        return ((PartitionLog) partition)
                .endTransaction(marker, 0, -1, AckLevel.DURABLE, Runnable::run, callback);
    }
}
