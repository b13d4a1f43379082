// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.read;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.ContiguousAppends;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.StoredPrefix;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * Reads the part of a partition that is only in the object store. Thread-safe; the methods block.
 */
final class ColdReads {
    private static final Logger LOG = LoggerFactory.getLogger(ColdReads.class);

    /** Readers account for a block of this size themselves. */
    private static final int USUAL_BLOCK_BYTES = 2 << 20;

    /** A read adds cached blocks to its first one up to this size. */
    private static final int MAX_READ_BYTES = 8 << 20;

    private interface Query<T extends @Nullable Object> {
        T run(RemoteLog remote, RemoteRoot root) throws IOException;
    }

    private final LogStateMachine log;
    private final PartitionContext context;

    ColdReads(LogStateMachine log, PartitionContext context) {
        this.log = log;
        this.context = context;
    }

    /**
     * Reads at least one batch.
     *
     * @param limit above {@code offset}, and at most the local start offset
     * @throws RefusedException with the refusal to pass to the reader
     */
    ColdBatches read(long offset, long limit, int maxBytes) {
        return run(
                offset,
                (remote, root) -> {
                    requireInStore(root, offset, limit);
                    LogExtent block = remote.findBlock(offset, Long.MIN_VALUE);
                    ColdBatches batches = newResult(block == null ? 0 : block.sizeBytes());
                    try {
                        ByteBuffer first = remote.read(offset, limit, maxBytes);
                        long gapEnd =
                                Math.min(Math.min(limit, root.end()), offset + Integer.MAX_VALUE);
                        batches.add(
                                first.hasRemaining()
                                        ? first
                                        : ContiguousAppends.withoutRecords(
                                                offset, gapEnd, log.epochAt(offset)));
                        addCached(remote, batches, limit, Math.min(maxBytes, MAX_READ_BYTES));
                        return batches;
                    } catch (IOException | RuntimeException | Error e) {
                        batches.close();
                        throw e;
                    }
                });
    }

    private ColdBatches newResult(long batchBytes) throws IOException {
        return new ColdBatches(
                context.memory().allocator(),
                batchBytes > USUAL_BLOCK_BYTES
                        ? context.remoteLogs().reserveLargeRead(batchBytes)
                        : () -> {});
    }

    /**
     * Returns the whole batches for stored ones that have stubs, or null if the offset has been
     * deleted meanwhile. A missing body is never reported as damage, which readers would skip.
     */
    @Nullable ColdBatches join(long offset, long limit, ByteBuf stored, StoredPrefix wanted) {
        if (offset >= log.info().coldEnd()) {
            try {
                return joinNow(stored.slice(0, wanted.storedBytes()), wanted.nextOffset() >= limit);
            } catch (IOException e) {
                if (offset >= Math.max(log.logStartOffset(), log.info().remoteRoot().end())) {
                    throw unavailable(offset, e);
                }
            }
        }
        long end = Math.min(limit, Math.max(log.info().coldEnd(), log.info().remoteRoot().end()));
        return offset < log.logStartOffset() ? null : read(offset, end, wanted.wholeBytes());
    }

    private ColdBatches joinNow(ByteBuf stored, boolean recent) throws IOException {
        ColdBatches batches = newResult(BatchStub.wholeBytes(stored, 0));
        try {
            batches.add(context.remoteLogs().join(stored, recent));
            return batches;
        } catch (IOException | RuntimeException | Error e) {
            batches.close();
            throw e;
        }
    }

    private RefusedException unavailable(long offset, IOException cause) {
        context.remoteLogs().readFailed(log.info(), cause);
        return new RefusedException(
                Reason.REMOTE_UNAVAILABLE,
                "%s: offset %d cannot be read from the object store. Try again; 'mortise remote status' shows the cause"
                        .formatted(log.info().label(), offset));
    }

    private void addCached(RemoteLog remote, ColdBatches batches, long limit, int maxBytes) {
        try {
            while (batches.nextOffset() < limit && batches.sizeInBytes() < maxBytes) {
                ByteBuffer more =
                        remote.readCached(
                                batches.nextOffset(), limit, maxBytes - batches.sizeInBytes());
                if (!more.hasRemaining()) {
                    return;
                }
                batches.add(more);
            }
        } catch (IOException e) {
            LOG.debug("Cannot extend a read of {}; its reader learns why at the next one", log, e);
        }
    }

    private void requireInStore(RemoteRoot root, long offset, long limit)
            throws CorruptLogException {
        if (offset < root.start() || (offset >= root.end() && context.isReplicated())) {
            throw new RefusedException(
                    Reason.BUSY, log.info().label() + ": the start offset is changing. Try again");
        }
        if (offset >= root.end()) {
            throw new CorruptLogException(
                    "the storage engine has lost records before they were uploaded",
                    "",
                    root.end(),
                    limit);
        }
    }

    /** See {@link RemoteLog#findBlock}. */
    @Nullable LogExtent findBlock(long offset, long timestampMillis) {
        if (log.info().remoteRoot().manifest().maxTimestamp() < timestampMillis) {
            return null;
        }
        return this.<@Nullable LogExtent>run(
                offset, (remote, _) -> remote.findBlock(offset, timestampMillis));
    }

    /** Repeats a query if a newer root has made one of its objects obsolete. */
    private <T extends @Nullable Object> T run(long offset, Query<T> query) {
        while (true) {
            RemoteRoot root = log.info().remoteRoot();
            try {
                return query.run(context.remoteLogs().open(log.info().logId(), root), root);
            } catch (CorruptLogException e) {
                context.damage().foundInStore(log.info().logId(), log.toString(), offset, e);
                throw new RefusedException(
                        Reason.CORRUPT,
                        "%s is damaged at offset %d. 'mortise remote check' names the damaged objects"
                                .formatted(log.info().label(), offset));
            } catch (IOException e) {
                if (!(e instanceof NoSuchFileException) || root.equals(log.info().remoteRoot())) {
                    throw unavailable(offset, e);
                }
            }
        }
    }
}
