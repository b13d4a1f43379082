// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.move;

import io.mortise.kernel.partition.engine.ContiguousAppends;
import io.mortise.kernel.partition.engine.GenerationChain.Link;
import io.mortise.kernel.partition.engine.HostedEngine;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Copies the batches of one generation, byte for byte, to a log of another engine. One chunk is
 * under way at a time. The methods may block, and run under the lock of {@code LogControl}.
 */
final class GenerationCopy {
    /** The appends of clients wait for at most one such chunk. */
    private static final int CHUNK_BYTES = 1 << 20;

    /** An engine may rewrite a whole extent to remove empty batches, so chunks are collected. */
    private static final int REPLACE_BYTES = 16 << 20;

    /** Batches, and the offset after them or after the gap that ends the log. */
    record Chunk(ByteBuffer batches, long nextOffset) {
        static Chunk read(LogStorage log, long offset, long end) throws IOException {
            try (LogSlice slice = log.read(offset, end, CHUNK_BYTES)) {
                var batches = ByteBuffer.allocate(slice.sizeInBytes());
                for (LogSlice.Part part : slice.parts()) {
                    batches.put(SliceBytes.of(part));
                }
                return new Chunk(batches.flip(), batches.limit() == 0 ? end : slice.nextOffset());
            }
        }

        /** Returns true if a gap precedes a batch, given the end of the batch before the first. */
        boolean hasGap(long previousEnd) {
            long next = previousEnd;
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                if (BatchHeader.baseOffset(batches, at) != next) {
                    return true;
                }
                next = BatchHeader.lastOffset(batches, at) + 1;
            }
            return false;
        }
    }

    private final Link original;
    private final HostedEngine target;
    private final LogStorage log;

    /** Held during a round, so that the log is not closed or deleted in the middle of it. */
    private final ReentrantLock writing = new ReentrantLock();

    // Guarded by that lock.
    private boolean stopped;
    private int lastEpoch;

    /** The offset below which the copy is durable and verified. */
    private long position;

    private volatile long copiedBytes;

    /** The end of the last verified batch. */
    private long verifiedEnd;

    /** The chunks from {@link #filledFrom} on. The first of them has a gap. */
    private final List<Chunk> filled = new ArrayList<>();

    private long filledFrom;
    private long filledBytes;

    /** Creates a copy to an empty log that starts at the original's {@link #firstOffset}. */
    GenerationCopy(Link original, HostedEngine target, LogStorage log) {
        this.original = original;
        this.target = target;
        this.log = log;
        this.position = original.log().startOffset();
        this.verifiedEnd = log.endOffset();
    }

    /** Returns the offset at which a copy must start. A log may start within a batch. */
    static long firstOffset(LogStorage original) throws IOException {
        long start = original.startOffset();
        try (LogSlice first = original.read(start, original.endOffset(), 1)) {
            return first.sizeInBytes() == 0 ? start : Math.min(start, first.baseOffset());
        }
    }

    Link original() {
        return original;
    }

    HostedEngine target() {
        return target;
    }

    long position() {
        return position;
    }

    /** Thread-safe. */
    long copiedBytes() {
        return copiedBytes;
    }

    /** Returns an estimate of what is left to copy. */
    long remainingBytes() {
        return Math.max(0, original.sizeBytes() - copiedBytes);
    }

    /** Returns true if the original has since lost all that was copied, and more. */
    boolean isOvertaken() {
        return original.log().startOffset() > position;
    }

    boolean isComplete() {
        return position >= original.log().endOffset();
    }

    Chunk read() throws IOException {
        return Chunk.read(original.log(), position, original.log().endOffset());
    }

    /** Has the target's writer append and force a chunk. Does not block. */
    CompletableFuture<Void> write(Chunk chunk) {
        return target.writer().submit(() -> writeNow(chunk));
    }

    private void writeNow(Chunk chunk) throws IOException {
        writing.lock();
        try {
            if (stopped) {
                return;
            }
            ByteBuffer batches = chunk.batches();
            ContiguousAppends.append(log, batches.asReadOnlyBuffer());
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                lastEpoch = BatchHeader.leaderEpoch(batches, at);
            }
            ContiguousAppends.fill(log, chunk.nextOffset(), lastEpoch);
            target.engine().flush();
            target.engine().force();
        } finally {
            writing.unlock();
        }
    }

    /** Reads a written chunk back, and advances past it if the target has each of its batches. */
    void verify(Chunk chunk) throws IOException {
        requireStored(chunk);
        if (filled.isEmpty()) {
            filledFrom = verifiedEnd;
        }
        if (!filled.isEmpty() || chunk.hasGap(verifiedEnd)) {
            filled.add(chunk);
            filledBytes += chunk.batches().limit();
        }
        ByteBuffer batches = chunk.batches();
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
            verifiedEnd = BatchHeader.lastOffset(batches, at) + 1;
        }
        position = chunk.nextOffset();
        copiedBytes = copiedBytes() + batches.limit();
        if (!filled.isEmpty() && (filledBytes >= REPLACE_BYTES || isComplete())) {
            restoreGaps();
        }
    }

    /**
     * Removes the empty batches that appends need in gaps, since retention would count them. One at
     * the end of the log stays, as it does in a compaction.
     */
    private void restoreGaps() throws IOException {
        log.replace(
                filledFrom,
                verifiedEnd,
                filled.stream()
                        .map(it -> it.batches().asReadOnlyBuffer())
                        .filter(ByteBuffer::hasRemaining)
                        .toList());
        for (Chunk chunk : filled) {
            requireStored(chunk);
        }
        filled.clear();
        filledBytes = 0;
    }

    private void requireStored(Chunk chunk) throws IOException {
        ByteBuffer expected = chunk.batches().duplicate();
        while (expected.hasRemaining()) {
            long base = BatchHeader.baseOffset(expected, expected.position());
            ByteBuffer found = Chunk.read(log, base, chunk.nextOffset()).batches();
            skipCommonBatches(expected, found);
            if (found.position() == 0) {
                throw new IOException(
                        "storage engine %s returns other data for offset %d than it was given"
                                .formatted(target.name(), base));
            }
        }
    }

    /** Advances both buffers up to their first difference, except for the batches in gaps. */
    private static void skipCommonBatches(ByteBuffer expected, ByteBuffer found) {
        while (expected.hasRemaining() && found.hasRemaining()) {
            ByteBuffer wanted = firstBatch(expected);
            ByteBuffer stored = firstBatch(found);
            if (stored.equals(wanted)) {
                expected.position(expected.position() + wanted.limit());
            } else if (found.position() == 0
                    || stored.limit() != BatchHeader.SIZE
                    || BatchHeader.lastOffset(stored, 0) >= BatchHeader.baseOffset(wanted, 0)) {
                return;
            }
            found.position(found.position() + stored.limit());
        }
    }

    private static ByteBuffer firstBatch(ByteBuffer batches) {
        int size = BatchHeader.sizeInBytes(batches, batches.position());
        return batches.slice(batches.position(), size);
    }

    /** Deletes from the copy what has been deleted from the original. */
    void followStart() throws IOException {
        long start = original.log().startOffset();
        if (start > log.startOffset()) {
            log.advanceStart(start);
        }
    }

    /** Waits for a round in progress, and prevents further ones. */
    void stop() {
        writing.lock();
        try {
            stopped = true;
        } finally {
            writing.unlock();
        }
    }
}
