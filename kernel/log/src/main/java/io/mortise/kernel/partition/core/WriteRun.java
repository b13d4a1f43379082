// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.partition.ring.RingChunk;
import io.mortise.spi.Durability;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The batches of one partition that one round writes. Instances are reused and confined to the
 * writer thread. The chunks remain valid during the round because unwritten chunks are never
 * evicted.
 */
final class WriteRun {
    /**
     * The size at which a round stops taking chunks of a partition, so that others are not starved.
     */
    private static final int MAX_BYTES = 8 << 20;

    /**
     * Passes the engine the epoch of each append's first batch. A replica also writes batches of
     * earlier leaders, and may write them again after a restart.
     */
    static final int EPOCH_OF_BATCHES = -1;

    @Nullable LogStateMachine log;
    @Nullable LogStorage storage;
    Durability durability = Durability.DISK;
    int leaderEpoch;
    int bytes;
    int records;
    int count;

    private @Nullable RingChunk[] chunks = new RingChunk[4];
    private int[] limits = new int[4];
    private long[] ends = new long[4];

    void begin(LogStateMachine owner, LogStorage target, Durability level, int epoch) {
        log = owner;
        storage = target;
        durability = level;
        leaderEpoch = epoch;
    }

    /**
     * Adds the unwritten batches below the offset {@code end} until the run is full. The caller
     * must hold the partition's lock.
     */
    void addUnwritten(RingChunk[] ring, long end) {
        int first = ring.length;
        while (first > 0 && !ring[first - 1].fullyWritten()) {
            first--;
        }
        for (int i = first; i < ring.length && bytes < MAX_BYTES; i++) {
            if (ring[i].writtenOffset() < end) {
                add(ring[i], end);
            }
        }
    }

    private void add(RingChunk chunk, long end) {
        if (count == chunks.length) {
            chunks = Arrays.copyOf(chunks, count * 2);
            limits = Arrays.copyOf(limits, count * 2);
            ends = Arrays.copyOf(ends, count * 2);
        }
        chunks[count] = chunk;
        limits[count] = chunk.positionOf(end);
        ends[count] = Math.min(end, chunk.endOffset());
        records += (int) (ends[count] - chunk.writtenOffset());
        bytes += limits[count] - chunk.writtenPosition();
        count++;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns the offset after the last record of the run. */
    long endOffset() {
        return ends[count - 1];
    }

    /** Appends all batches of the run to the engine's log. */
    void append() throws IOException {
        LogStorage target = storage();
        for (int i = 0; i < count; i++) {
            RingChunk chunk = chunk(i);
            ByteBuffer source = chunk.writerView;
            source.limit(limits[i]).position(chunk.writtenPosition());
            int epoch =
                    leaderEpoch == EPOCH_OF_BATCHES
                            ? BatchHeader.leaderEpoch(source, source.position())
                            : leaderEpoch;
            target.append(epoch, chunk.writtenOffset(), ends[i], source);
        }
    }

    /** Marks the chunks as written after a flush. The caller must hold the partition's lock. */
    void written() {
        for (int i = 0; i < count; i++) {
            chunk(i).written(limits[i], ends[i]);
        }
    }

    /** Resets the run for reuse and drops its references. */
    void clear() {
        Arrays.fill(chunks, 0, count, null);
        log = null;
        storage = null;
        bytes = 0;
        records = 0;
        count = 0;
    }

    LogStateMachine log() {
        LogStateMachine now = log;
        if (now == null) {
            throw new IllegalStateException(
                    "the write run has no partition because begin() was not called");
        }
        return now;
    }

    private LogStorage storage() {
        LogStorage now = storage;
        if (now == null) {
            throw new IllegalStateException(
                    "the write run has no log because begin() was not called");
        }
        return now;
    }

    private RingChunk chunk(int index) {
        RingChunk chunk = chunks[index];
        if (chunk == null) {
            throw new IllegalStateException(
                    "the write run has no chunk " + index + "; its chunk count is " + count);
        }
        return chunk;
    }
}
