// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.LaneMessage;
import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.protocol.AppendStream.Result;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds one batch for each partition from the messages of many clients. The active node gives them
 * one {@link OrderStamp}, and the ranks keep each client's order across partitions. Not
 * thread-safe.
 */
final class MessageRound {
    private static final int FULL_BATCH_BYTES = 256 << 10;

    private static final class Batch {
        final ByteBuf bytes;
        final BatchBuilder builder = new BatchBuilder();
        final List<PublishCallback> callbacks = new ArrayList<>();
        final int firstRank;
        int rank;

        Batch(int firstRank, int firstBytes) {
            this.firstRank = firstRank;
            this.bytes = Unpooled.buffer(BatchFormat.HEADER_BYTES + firstBytes);
            builder.begin(bytes);
        }
    }

    private record Last(PartitionKey partition, int rank) {}

    private final Map<PartitionKey, Batch> batches = new LinkedHashMap<>();
    private final Map<PublishSequence, Last> clients = new HashMap<>();
    private int highestRank;

    /** Adds a message, unless it must begin another round. */
    boolean add(LaneMessage message, PublishCallback done) {
        Last last = clients.get(message.client());
        int rank =
                last == null ? 0 : last.rank + (last.partition.equals(message.partition()) ? 0 : 1);
        Batch open = batches.get(message.partition());
        if (rank > OrderStamp.MAX_RANK
                || (open != null
                        && open.builder.sizeBytes() + message.sizeBytes() > FULL_BATCH_BYTES)) {
            return false;
        }
        Batch batch =
                batches.computeIfAbsent(
                        message.partition(), _ -> new Batch(rank, message.sizeBytes()));
        batch.rank = Math.max(batch.rank, rank);
        batch.builder.rank(batch.rank);
        message.appendTo(batch.builder);
        batch.callbacks.add(done);
        clients.put(message.client(), new Last(message.partition(), batch.rank));
        highestRank = Math.max(highestRank, batch.rank);
        return true;
    }

    Submission finish() {
        List<Entry> entries = new ArrayList<>();
        batches.forEach(
                (partition, batch) -> {
                    batch.builder.finishStamped(OrderStamp.NONE);
                    entries.add(new Entry(partition, batch.firstRank, batch.bytes));
                });
        return new Submission(new Group(null, highestRank, entries), () -> false, this::answered);
    }

    private void answered(List<Result> results) {
        Iterator<Result> each = results.iterator();
        for (Batch batch : batches.values()) {
            Refusal refusal = each.next().refusal();
            batch.callbacks.forEach(it -> it.completed(refusal));
        }
    }
}
