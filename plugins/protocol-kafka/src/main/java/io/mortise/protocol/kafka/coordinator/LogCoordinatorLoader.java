// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.mapping.SliceBytes;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Replays a partition of a {@link CoordinatorLog} into a coordinator, outside the coordinator's
 * threads.
 */
final class LogCoordinatorLoader implements CoordinatorLoader<CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(LogCoordinatorLoader.class);
    private static final int READ_BYTES = 1 << 20;
    private static final long POLL_NANOS = 2_000_000;

    private final CoordinatorLog log;
    private final Scheduler scheduler;
    private final Clock clock;
    private final CoordinatorRecordSerde serde;
    private volatile boolean closed;

    LogCoordinatorLoader(
            CoordinatorLog log, CoordinatorRecordSerde serde, Scheduler scheduler, Clock clock) {
        this.serde = serde;
        this.log = log;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<LoadSummary> load(
            TopicPartition tp, CoordinatorPlayback<CoordinatorRecord> coordinator) {
        CompletableFuture<LoadSummary> summary = new CompletableFuture<>();
        long asked = clock.wallMillis();
        scheduler.execute(
                () -> {
                    try {
                        summary.complete(replay(tp.partition(), coordinator, asked));
                    } catch (IOException | RuntimeException e) {
                        summary.completeExceptionally(e);
                    }
                });
        return summary;
    }

    private LoadSummary replay(
            int partition, CoordinatorPlayback<CoordinatorRecord> coordinator, long asked)
            throws IOException {
        long started = clock.wallMillis();
        awaitCommitted(partition);
        long records = 0;
        long bytes = 0;
        long offset = log.startOffset(partition);
        while (offset < log.endOffset(partition)) {
            requireOpen();
            try (FetchedBatches slice = read(partition, offset)) {
                if (slice == null) {
                    offset = log.readableAfter(partition, offset);
                    continue;
                }
                for (FetchedBatches.Part part : slice.parts()) {
                    records += replay(partition, coordinator, SliceBytes.of(part));
                }
                bytes += slice.sizeInBytes();
                if (slice.nextOffset() <= offset) {
                    break;
                }
                offset = slice.nextOffset();
            }
        }
        return new LoadSummary(started, clock.wallMillis(), started - asked, records, bytes);
    }

    /**
     * Waits until the previous coordinator's last write is durable. A coordinator receives high
     * watermark updates only after loading; if it missed the last one, its requests would never
     * complete.
     */
    private void awaitCommitted(int partition) {
        while (log.highWatermark(partition) < log.endOffset(partition)) {
            requireOpen();
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the coordinator is stopping");
        }
    }

    /**
     * Reads the next batches, or returns null if they are corrupt. Groups with records in the
     * corrupt range keep their earlier state, so their members may read committed records again.
     */
    private @Nullable FetchedBatches read(int partition, long offset) {
        try {
            return log.read(partition, offset, READ_BYTES);
        } catch (CompletionException e) {
            boolean damaged =
                    e.getCause() instanceof RefusedException refused
                            && refused.refusal().reason() == Reason.CORRUPT;
            long behind = damaged ? log.readableAfter(partition, offset) : -1;
            if (behind <= offset) {
                throw e;
            }
            LOG.error(
                    "{} partition {}: offsets {} to {} are damaged and are skipped. Groups "
                            + "or transactions that changed in this range revert to their earlier "
                            + "state, so consumers may read records again",
                    log.name(),
                    partition,
                    offset,
                    behind - 1);
            return null;
        }
    }

    private long replay(
            int partition, CoordinatorPlayback<CoordinatorRecord> coordinator, ByteBuffer bytes) {
        long records = 0;
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    replayMarker(coordinator, batch, record);
                } else {
                    replay(coordinator, batch, record);
                }
                records++;
            }
            coordinator.updateLastWrittenOffset(batch.nextOffset());
            if (batch.nextOffset() <= log.highWatermark(partition)) {
                coordinator.updateLastCommittedOffset(batch.nextOffset());
            }
        }
        return records;
    }

    private void replay(
            CoordinatorPlayback<CoordinatorRecord> coordinator,
            MutableRecordBatch batch,
            Record record) {
        try {
            coordinator.replay(
                    record.offset(),
                    batch.producerId(),
                    batch.producerEpoch(),
                    serde.deserialize(record.key(), record.value()));
        } catch (Deserializer.UnknownRecordTypeException e) {
            LOG.warn(
                    "Skipping a record of unknown type {} at offset {} of {}",
                    e.unknownType(),
                    record.offset(),
                    log.name());
        }
    }

    private static void replayMarker(
            CoordinatorPlayback<CoordinatorRecord> coordinator,
            MutableRecordBatch batch,
            Record record) {
        boolean commit = ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT;
        coordinator.replayEndTransactionMarker(
                batch.producerId(), batch.producerEpoch(), TransactionResult.forId(commit));
    }

    @Override
    public void close() {
        closed = true;
    }
}
