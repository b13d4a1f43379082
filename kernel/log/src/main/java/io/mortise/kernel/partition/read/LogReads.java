// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.read;

import io.mortise.kernel.partition.callback.ForeignExecutors;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.StoredPrefix;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.ReadCallback;
import io.mortise.spi.broker.Partition.TimestampCallback;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.ImmediateReads;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.OffsetOutOfRangeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Serves the reads of one partition that may need its storage engine. Reads that may block run on
 * the scheduler instead of the caller's thread.
 */
public final class LogReads {
    private static final Logger LOG = LoggerFactory.getLogger(LogReads.class);
    private static final int TRIES = 16;

    /** The limits of a read that may meet stubs, before and after they are joined. */
    private static final int MAX_STUB_BYTES = 128 << 10;

    private static final int MAX_JOINED_BYTES = 2 << 20;

    private final LogStateMachine log;
    private final PartitionContext context;
    private final ColdReads cold;
    private volatile @Nullable TimeMarks timeMarks;

    public LogReads(LogStateMachine log, PartitionContext context) {
        this.log = log;
        this.context = context;
        this.cold = new ColdReads(log, context);
    }

    /** Reads whole batches from the ring. Returns null if the read needs the engine or a pack. */
    public @Nullable FetchedBatches peekCached(long offset, int maxBytes, Visibility visibility) {
        FetchedBatches cached = log.peekCached(offset, maxBytes, visibility);
        if (cached == null || offset >= log.info().stubEnd()) {
            return cached;
        }
        int whole = bytesBeforeStub(cached);
        if (whole == cached.sizeInBytes()) {
            return cached;
        }
        cached.close();
        return whole == 0 || whole >= maxBytes ? null : peekCached(offset, whole, visibility);
    }

    private static int bytesBeforeStub(FetchedBatches cached) {
        int bytes = 0;
        for (FetchedBatches.Part part : cached.parts()) {
            ByteBuf batches = ((FetchedBatches.Memory) part).bytes();
            for (int at = batches.readerIndex();
                    at < batches.writerIndex();
                    at += BatchFormat.sizeBytes(batches, at)) {
                if (BatchStub.isStub(batches, at)) {
                    return bytes;
                }
                bytes += BatchFormat.sizeBytes(batches, at);
            }
        }
        return bytes;
    }

    /** Like {@link #read}, but leaves stubs as they are. */
    public void readStored(
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback) {
        FetchedBatches cached = log.peekCached(offset, storedBytes(offset, maxBytes), visibility);
        if (cached == null) {
            context.scheduler()
                    .execute(
                            () ->
                                    readBlocking(
                                            () -> readStoredNow(offset, maxBytes, visibility),
                                            executor,
                                            callback));
        } else {
            complete(executor, callback, cached, null);
        }
    }

    private int storedBytes(long offset, int maxBytes) {
        return offset < log.info().stubEnd() && offset >= log.localStartOffset()
                ? Math.min(maxBytes, MAX_STUB_BYTES)
                : maxBytes;
    }

    /** Reads whole batches. */
    public void read(
            long offset,
            int maxBytes,
            Visibility visibility,
            Executor executor,
            ReadCallback callback) {
        FetchedBatches ready = peekCached(offset, maxBytes, visibility);
        if (ready == null) {
            ready = readIfReady(offset, maxBytes, visibility);
        }
        if (ready != null) {
            complete(executor, callback, ready, null);
            return;
        }
        context.scheduler()
                .execute(
                        () ->
                                readBlocking(
                                        () -> readNow(offset, maxBytes, visibility),
                                        executor,
                                        callback));
    }

    /** Returns the batches if the engine can provide them without blocking, and null otherwise. */
    private @Nullable FetchedBatches readIfReady(long offset, int maxBytes, Visibility visibility) {
        long limit = log.visibleEnd(visibility);
        if (offset < log.localStartOffset()
                || offset < log.info().stubEnd()
                || offset >= limit
                || !(log.storage() instanceof ImmediateReads able)) {
            return null;
        }
        LogSlice slice = able.readIfReady(offset, limit, maxBytes);
        return slice == null ? null : new StoredBatches(slice, context.memory().allocator());
    }

    private void readBlocking(
            Supplier<FetchedBatches> read, Executor executor, ReadCallback callback) {
        FetchedBatches batches = null;
        Refusal refusal = null;
        try {
            batches = read.get();
        } catch (RefusedException e) {
            refusal = e.refusal();
        } catch (RuntimeException e) {
            refusal = unexpected(e);
        }
        complete(executor, callback, batches, refusal);
    }

    private Refusal unexpected(RuntimeException e) {
        LOG.error("A read from {} failed with an unexpected error", log, e);
        return new Refusal(
                Reason.INTERNAL_ERROR,
                log.info().label()
                        + " cannot be read because of an internal error. See the broker's log");
    }

    private void complete(
            Executor executor,
            ReadCallback callback,
            @Nullable FetchedBatches batches,
            @Nullable Refusal refusal) {
        boolean told =
                ForeignExecutors.on(
                        executor,
                        () -> {
                            if (batches instanceof ColdBatches fromStore) {
                                fromStore.handedOver();
                            }
                            callback.completed(batches, refusal);
                        });
        if (!told && batches != null) {
            // The executor has shut down, so the callback will never release the batches.
            batches.close();
        }
    }

    /**
     * Reads whole batches from wherever they are. May block.
     *
     * @throws RefusedException with the refusal to pass to the reader
     */
    FetchedBatches readNow(long offset, int maxBytes, Visibility visibility) {
        FetchedBatches found = readStoredNow(offset, maxBytes, visibility);
        if (offset >= log.info().stubEnd()
                || found instanceof ColdBatches
                || found.sizeInBytes() == 0) {
            return found;
        }
        ByteBuf stored = Unpooled.buffer(found.sizeInBytes());
        try (found) {
            for (FetchedBatches.Part part : found.parts()) {
                stored.writeBytes(SliceBytes.of(part));
            }
        } catch (IOException e) {
            LOG.warn("{}: cannot be read at offset {}", log, offset, e);
            throw new RefusedException(cannotRead(Reason.STORAGE_FAILED));
        }
        FetchedBatches joined =
                cold.join(
                        offset,
                        log.visibleEnd(visibility),
                        stored,
                        StoredPrefix.ofRead(stored, Math.min(maxBytes, MAX_JOINED_BYTES)));
        if (joined == null) {
            throw new RefusedException(outOfRange(offset));
        }
        return joined;
    }

    FetchedBatches readStoredNow(long offset, int wantedBytes, Visibility visibility) {
        int maxBytes = storedBytes(offset, wantedBytes);
        // A batch is in the ring or in the engine, but may move between the two lookups.
        for (int i = 0; i < TRIES; i++) {
            FetchedBatches found = log.peekCached(offset, maxBytes, visibility);
            if (found == null) {
                found = readUncached(offset, maxBytes, visibility);
            }
            if (found != null) {
                return found;
            }
        }
        throw new RefusedException(
                Reason.BUSY,
                log.info().label() + ": offset " + offset + " is being written. Try again");
    }

    private @Nullable FetchedBatches readUncached(
            long offset, int maxBytes, Visibility visibility) {
        LogStorage storage = log.storage();
        if (storage == null) {
            throw new RefusedException(log.unavailable());
        }
        checkRange(offset);
        long limit = log.visibleEnd(visibility);
        long coldEnd = Math.min(limit, log.info().coldEnd());
        if (offset < coldEnd) {
            return cold.read(offset, coldEnd, maxBytes);
        }
        try {
            if (offset > storage.endOffset()) {
                return null;
            }
            LogSlice slice = storage.read(offset, limit, maxBytes);
            if (slice.sizeInBytes() > 0) {
                return new StoredBatches(slice, context.memory().allocator());
            }
            slice.close();
            return null;
        } catch (IOException | IllegalStateException e) {
            if (offset < log.info().coldEnd()) {
                return null; // The local copy was deleted during the read.
            }
            throw new RefusedException(refusal(offset, storage, e));
        }
    }

    private void checkRange(long offset) {
        if (offset < log.logStartOffset() || offset > log.logEndOffset()) {
            throw new RefusedException(outOfRange(offset));
        }
    }

    private Refusal outOfRange(long offset) {
        return new Refusal(
                Reason.OFFSET_OUT_OF_RANGE,
                "%s: offset %d is outside the log's range of %d to %d. Read from an offset in that range"
                        .formatted(
                                log.info().label(),
                                offset,
                                log.logStartOffset(),
                                log.logEndOffset()));
    }

    /**
     * Returns the refusal for a failed read. It omits the engine's message, which names the
     * engine's files and belongs in the broker's log.
     */
    private Refusal cannotRead(Reason reason) {
        return new Refusal(
                reason,
                log.info().label()
                        + " cannot be read: its storage failed. Try again; the broker's log has the"
                        + " cause");
    }

    private Refusal refusal(long offset, LogStorage from, Exception e) {
        LogStorage now = log.storage();
        if (now == null || !now.equals(from)) {
            return log.unavailable(); // the log was closed during the read
        }

        return switch (e) {
            case OffsetOutOfRangeException out -> outOfRange(offset);
            case CorruptLogException corrupt -> {
                context.damage().found(log.info().logId(), log.toString(), offset, corrupt);
                Replication replication = context.replication();
                if (replication != null && replication.term() == Replication.NO_TERM) {
                    // The reader would skip the range, which the next leader will deliver.
                    yield new Refusal(
                            Reason.NOT_LEADER,
                            log.info().label() + " is damaged on this node. Try again");
                }
                yield new Refusal(
                        Reason.CORRUPT,
                        "%s is damaged at offset %d. Restore it from a backup, or skip the range that 'mortise storage check' names"
                                .formatted(log.info().label(), offset));
            }
            case LogFailedException failed -> {
                log.storageFailed(from, failed);
                yield cannotRead(Reason.STORAGE_UNAVAILABLE);
            }
            default -> {
                LOG.error(
                        "{}: cannot be read at offset {} because its storage failed",
                        log,
                        offset,
                        e);
                Replication replication = context.replication();
                if (replication != null) {
                    replication.readFailed(log.info().logId(), offset, e);
                }
                yield cannotRead(Reason.STORAGE_FAILED);
            }
        };
    }

    public void offsetForTimestamp(
            long timestampMillis, Executor executor, TimestampCallback callback) {
        search(executor, callback, search -> search.firstAtOrAfter(timestampMillis));
    }

    public void offsetOfMaxTimestamp(Executor executor, TimestampCallback callback) {
        search(executor, callback, TimestampSearch::greatest);
    }

    /** Returns the marks of the extent with this base offset, and forgets those of any other. */
    TimeMarks timeMarks(long baseOffset) {
        TimeMarks marks = timeMarks;
        int epoch = log.leaderEpoch();
        if (marks == null || !marks.isFor(epoch, baseOffset)) {
            marks = new TimeMarks(epoch, baseOffset);
            timeMarks = marks;
        }
        return marks;
    }

    private void search(Executor executor, TimestampCallback callback, Question question) {
        context.scheduler()
                .execute(
                        () -> {
                            var search = new TimestampSearch(log, this, cold, context);
                            Refusal refusal = ask(search, question);
                            complete(executor, callback, search, refusal);
                        });
    }

    private @Nullable Refusal ask(TimestampSearch search, Question question) {
        try {
            question.ask(search);
            return null;
        } catch (RefusedException e) {
            return e.refusal();
        } catch (IOException e) {
            LOG.warn(
                    "A search by timestamp in {} failed because the log could not be read", log, e);
            return cannotRead(Reason.STORAGE_FAILED);
        } catch (RuntimeException e) {
            return unexpected(e);
        }
    }

    private static void complete(
            Executor executor,
            TimestampCallback callback,
            TimestampSearch search,
            @Nullable Refusal refusal) {
        ForeignExecutors.on(
                executor,
                () ->
                        callback.completed(
                                search.offset(),
                                search.timestampMillis(),
                                search.leaderEpoch(),
                                refusal));
    }

    private interface Question {
        void ask(TimestampSearch search) throws IOException;
    }
}
