// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.journal;

import static io.mortise.kernel.journal.Ledgers.CHUNK_BYTES;
import static io.mortise.kernel.journal.Ledgers.CHUNK_OVERHEAD_BYTES;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.cluster.replication.UnappliedBatches;
import io.mortise.kernel.journal.JournalFrames.ReadPack;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Reads ranges of packs on a journal node. A result is shorter if the offsets belong to other
 * packs, as after a return to a snapshot. Thread-safe; the reads block.
 */
final class LedgerReads {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerReads.class);

    /** Collects a range from its chunks. */
    private static final class Chunks {
        final ByteBuf bytes;
        final long endOffset;
        long nextOffset;
        private final RecordCursor cursor = new RecordCursor();
        private int skippedBytes;

        Chunks(ReadPack range) {
            bytes = Unpooled.buffer(range.length(), range.length());
            nextOffset = range.token() + range.position() / CHUNK_BYTES;
            endOffset =
                    range.token()
                            + Math.ceilDiv((long) range.position() + range.length(), CHUNK_BYTES);
            skippedBytes = range.position() % CHUNK_BYTES;
        }

        /** Adds the chunks among some batches. Returns false at one that is damaged. */
        boolean add(ByteBuf batches) {
            for (int at = 0;
                    at < batches.writerIndex() && nextOffset < endOffset;
                    at += BatchFormat.sizeBytes(batches, at)) {
                if (!isIntact(batches, at)) {
                    return false;
                }
                cursor.reset(batches, at);
                if (!cursor.next() || cursor.offset() != nextOffset) {
                    return false;
                }
                bytes.writeBytes(
                        batches,
                        cursor.valueIndex() + Math.min(skippedBytes, cursor.valueLength()),
                        Math.clamp(cursor.valueLength() - skippedBytes, 0, bytes.writableBytes()));
                skippedBytes = 0;
                nextOffset++;
            }
            return true;
        }

        /** An engine verifies stored bytes only at their first read, but a disk may change them. */
        private static boolean isIntact(ByteBuf batches, int at) {
            int available = batches.writerIndex() - at;
            int size =
                    available < BatchFormat.HEADER_BYTES ? 0 : BatchFormat.sizeBytes(batches, at);
            return size >= BatchFormat.HEADER_BYTES
                    && size <= available
                    && BatchFormat.storedCrc(batches, at)
                            == BatchFormat.computeCrc(batches, at, size);
        }
    }

    private final Ledgers ledgers;
    private final Replicator replicator;

    LedgerReads(Ledgers ledgers, Replicator replicator) {
        this.ledgers = ledgers;
        this.replicator = replicator;
    }

    /** Returns a range, or null if this node has deleted it or not applied all its chunks. */
    @Nullable ByteBuf readCommitted(ReadPack range) throws IOException {
        var chunks = new Chunks(range);
        Partition log = ledgers.log(range.epoch());
        if (log == null
                || log.highWatermark() < chunks.endOffset
                || range.token() < log.logStartOffset()) {
            return null;
        }
        readApplied(log, chunks);
        return chunks.bytes;
    }

    /**
     * Returns a range whose last chunks may be only in the Raft log, or null. They may belong to a
     * pack that was never acknowledged, which the reader detects by the checksum in its stub.
     */
    @Nullable ByteBuf readIncludingUnapplied(ReadPack range) throws IOException {
        // These are taken first, so that the ledger has any entry that they lack by being applied.
        UnappliedBatches unapplied = replicator.unappliedBatches();
        var chunks = new Chunks(range);
        Partition log = ledgers.log(range.epoch());
        if (log != null) {
            readApplied(log, chunks);
        }
        Replicas.Key ledger = ledgers.key(range.epoch(), unapplied);
        while (chunks.nextOffset < chunks.endOffset) {
            ByteBuffer batch = ledger == null ? null : unapplied.find(ledger, chunks.nextOffset);
            if (batch == null || !chunks.add(Unpooled.wrappedBuffer(batch))) {
                return null;
            }
        }
        return chunks.bytes;
    }

    private void readApplied(Partition log, Chunks chunks) throws IOException {
        while (chunks.nextOffset < Math.min(chunks.endOffset, log.highWatermark())) {
            long count = chunks.endOffset - chunks.nextOffset;
            // A small pack must not cost a read of the packs that follow it.
            int maxBytes =
                    count == 1 ? 1 : Math.toIntExact(count * (CHUNK_BYTES + CHUNK_OVERHEAD_BYTES));
            try (FetchedBatches found = fetch(log, chunks.nextOffset, maxBytes)) {
                for (FetchedBatches.Part part : found.parts()) {
                    if (!chunks.add(Unpooled.wrappedBuffer(SliceBytes.of(part)))) {
                        throw reportDamage(log, chunks.nextOffset);
                    }
                }
            }
        }
    }

    /** Has this node copy the ledger from another one. */
    private RefusedException reportDamage(Partition log, long offset) {
        if (replicator.damage() == null) {
            LOG.error("{} is damaged at offset {}; copying it from another node", log, offset);
        }
        replicator.damaged(new DamagedRange(log.logId(), offset, offset + 1, ""));
        return new RefusedException(Reason.CORRUPT, log + " is damaged at offset " + offset);
    }

    private FetchedBatches fetch(Partition log, long offset, int maxBytes) {
        var result = new CompletableFuture<FetchedBatches>();
        log.read(
                offset,
                maxBytes,
                Partition.Visibility.COMMITTED,
                Runnable::run,
                (batches, refusal) -> {
                    if (batches == null) {
                        result.completeExceptionally(
                                nameDamage(log, offset, requireNonNull(refusal)).asException());
                    } else if (batches.sizeInBytes() == 0) {
                        batches.close();
                        result.completeExceptionally(
                                new RefusedException(Reason.BUSY, log + " is being closed"));
                    } else {
                        result.complete(batches);
                    }
                });
        return Stages.join(result);
    }

    /** A follower's log reports damage as {@code NOT_LEADER}, so that no client skips the range. */
    private Refusal nameDamage(Partition log, long offset, Refusal refusal) {
        return refusal.reason() == Reason.NOT_LEADER && replicator.isDamaged(log.logId(), offset)
                ? new Refusal(Reason.CORRUPT, log + " is damaged at offset " + offset)
                : refusal;
    }
}
