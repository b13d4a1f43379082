// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.partition.retention.LogTrimming;
import io.mortise.kernel.partition.retention.RewriteGate;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.OffsetOutOfRangeException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Reads a replica for a node that copies it. It reads only what the engine has forced, because the
 * ring may still hold records that the state file has forgotten. Thread-safe; the methods may
 * block. They throw a {@link RefusedException} with {@code BUSY} if they must be called again.
 */
public final class CopyReader {
    /**
     * The result of a read.
     *
     * @param rewrites the number of times that the log has been compacted or thinned
     * @param offset see the method that returns it
     */
    public record Chunk(long rewrites, long offset, ByteBuffer bytes) {}

    private static final Logger LOG = LoggerFactory.getLogger(CopyReader.class);

    private final LogStateMachine log;
    private final LogControl control;
    private final LogTrimming trimming;
    private final PartitionContext context;

    CopyReader(
            LogStateMachine log,
            LogControl control,
            LogTrimming trimming,
            PartitionContext context) {
        this.log = log;
        this.control = control;
        this.trimming = trimming;
        this.context = context;
    }

    /**
     * Returns the local start offset, and the body of the state file. Producers and aborted
     * transactions cannot be recovered from a log that has been trimmed or compacted.
     */
    public Chunk readState() throws IOException {
        long before = deferRewrites();
        openLog();
        long start = log.localStartOffset();
        if (start > 0 && control.snapshots().writeUpTo(start) < start) {
            throw busy("its state file is being written");
        }
        PartitionState state = control.snapshots().read();
        return unchanged(
                new Chunk(
                        before,
                        start,
                        ByteBuffer.wrap(state == null ? new byte[0] : state.encode())));
    }

    /**
     * Returns batches, and the offset after them or after the gap that contains {@code offset}.
     *
     * @param skipsDamage true to return a damaged range as a gap, because no other replica has it
     * @throws RefusedException with {@code OFFSET_OUT_OF_RANGE} if the offset has been deleted, and
     *     with {@code CORRUPT} if it is damaged
     */
    public Chunk readBatches(long offset, long end, int maxBytes, boolean skipsDamage)
            throws IOException {
        long before = deferRewrites();
        LogStorage storage = openLog();
        long limit = Math.min(end, log.durableOffset());
        if (offset < log.localStartOffset()) {
            throw deleted(offset);
        }
        if (offset >= limit) {
            throw busy("it has not stored offset " + offset + " yet");
        }
        try (LogSlice slice = storage.read(offset, limit, maxBytes)) {
            ByteBuffer batches = ByteBuffer.allocate(slice.sizeInBytes());
            for (LogSlice.Part part : slice.parts()) {
                batches.put(SliceBytes.of(part));
            }
            return unchanged(new Chunk(before, slice.nextOffset(), batches.flip()));
        } catch (OffsetOutOfRangeException _) {
            throw deleted(offset);
        } catch (CorruptLogException e) {
            context.damage().found(log.info().logId(), log.toString(), offset, e);
            long next = context.damage().after(log.info().logId(), offset);
            if (skipsDamage && next > offset) {
                LOG.error(
                        "{}: the offsets from {} to {} are damaged and exist on no other node, so"
                                + " they are missing from the copy",
                        log,
                        offset,
                        next - 1);
                return unchanged(new Chunk(before, Math.min(next, limit), ByteBuffer.allocate(0)));
            }
            throw new RefusedException(Reason.CORRUPT, log + " is damaged at offset " + offset);
        } catch (IOException e) {
            if (log.isOpen()
                    && Objects.requireNonNull(context.replication())
                            .readFailed(log.info().logId(), offset, e)) {
                throw new RefusedException(
                        Reason.CORRUPT, log + " is unreadable at offset " + offset);
            }
            throw e;
        }
    }

    private LogStorage openLog() {
        LogStorage storage = log.storage();
        if (storage == null || !log.isOpen()) {
            throw new RefusedException(Reason.BUSY, log.unavailable().message());
        }
        if (storage.startOffset()
                > Math.max(trimming.committedStart(), log.info().remoteRoot().localStart())) {
            throw new RefusedException(Reason.CORRUPT, log + " has lost its oldest records");
        }
        return storage;
    }

    private long deferRewrites() {
        long count = trimming.rewrites().defer();
        if (count == RewriteGate.REWRITING) {
            throw busy("it is being compacted");
        }
        return count;
    }

    private Chunk unchanged(Chunk chunk) {
        if (deferRewrites() != chunk.rewrites()) {
            throw busy("it has just been compacted");
        }
        return chunk;
    }

    private RefusedException deleted(long offset) {
        return new RefusedException(
                Reason.OFFSET_OUT_OF_RANGE, log + " no longer has offset " + offset);
    }

    private RefusedException busy(String why) {
        return new RefusedException(Reason.BUSY, log + " cannot be read, because " + why);
    }
}
