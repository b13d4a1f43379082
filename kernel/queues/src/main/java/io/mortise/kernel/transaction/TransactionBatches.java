// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.RoutedRecord;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The records of a transaction, in batches for each partition. Not thread-safe. */
final class TransactionBatches {
    /** Readers load whole batches, so only a single record may make a batch larger than this. */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    private record Batch(BatchBuilder builder, ByteBuf bytes) {}

    private final Map<PartitionKey, List<Batch>> batches = new LinkedHashMap<>();

    private final Map<PartitionKey, List<RoutedRecord>> delayed = new LinkedHashMap<>();

    private static int maxBytes(RoutedRecord record) {
        return BatchBuilder.maxRecordBytes(
                length(record.key()), length(record.value()), length(record.headers()));
    }

    private static int length(@Nullable ByteBuf bytes) {
        return bytes == null ? 0 : bytes.readableBytes();
    }

    void add(RoutedRecord record, long timestampMillis) {
        if (record.dueMillis() > 0) {
            delayed.computeIfAbsent(record.partition(), _ -> new ArrayList<>()).add(record);
            return;
        }
        List<Batch> list = batches.computeIfAbsent(record.partition(), _ -> new ArrayList<>(1));
        int size = maxBytes(record);
        if (list.isEmpty() || list.getLast().builder.sizeBytes() + size > MAX_BATCH_BYTES) {
            var batch =
                    new Batch(new BatchBuilder(), Unpooled.buffer(BatchFormat.HEADER_BYTES + size));
            batch.builder.begin(batch.bytes, BatchFormat.BROKER_BUILT | BatchFormat.TRANSACTIONAL);
            list.add(batch);
        }
        list.getLast()
                .builder
                .append(
                        timestampMillis,
                        record.key(),
                        record.value(),
                        record.headers(),
                        record.headerCount());
    }

    /** Returns the records that are in no batch, because they are held until they are due. */
    Map<PartitionKey, List<RoutedRecord>> delayed() {
        return delayed;
    }

    Set<PartitionKey> partitions() {
        return batches.keySet();
    }

    /** Finishes the batches of a partition and returns them in order. They need no release. */
    List<ByteBuf> finish(PartitionKey partition, long producerId, short epoch) {
        List<Batch> list = batches.getOrDefault(partition, List.of());
        list.forEach(batch -> batch.builder.finish(producerId, epoch));
        return list.stream().map(Batch::bytes).toList();
    }
}
