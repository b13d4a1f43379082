// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.kernel.record.UnwatchedReads;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Lists, for each address level, the partitions whose recent records have it. {@link Postings} find
 * records within a partition; this index tells a reader of thousands of partitions which of them it
 * need not open at all.
 *
 * <p>Each partition has one range of offsets that is indexed. Keys are never removed, so the index
 * has false positives, but no false negatives within those ranges. Thread-safe; no I/O is performed
 * while its lock is held.
 */
public final class LevelIndex {
    private static final Logger LOG = LoggerFactory.getLogger(LevelIndex.class);

    /** The limit for pairs of a level and a partition, which take up to 50 bytes each. */
    static final int MAX_ENTRIES = 250_000;

    private static final int MAX_SCANNED_RECORDS = 65_536;
    private static final int MAX_SCANNED_BYTES = 16 << 20;
    private static final int STEP_BYTES = 256 << 10;
    private static final int[] NONE = {};

    private final Executor executor;

    // Guarded by this.
    private final Map<Partition, Range> ranges = new HashMap<>();

    /** The sorted numbers of the ranges that have each key. */
    private final IntObjectMap<int[]> rangesByKey = new IntObjectHashMap<>();

    /** The partition of each range, by its number. */
    private final List<Partition> partitions = new ArrayList<>();

    private int entries;
    private int version;

    /** The offsets of a partition from {@code from} to {@code end} (exclusive). */
    public record Span(Partition partition, long from, long end) {}

    private static final class Range {
        final int number;
        final int leaderEpoch;
        long from;
        long end;

        /** The offset below which a scan has failed, and is not repeated. */
        long floor;

        Range(int number, int leaderEpoch, long offset) {
            this.number = number;
            this.leaderEpoch = leaderEpoch;
            this.from = offset;
            this.end = offset;
        }
    }

    /**
     * Creates an empty index.
     *
     * @param executor runs the scans, which may block
     */
    public LevelIndex(Executor executor) {
        this.executor = executor;
    }

    /** Returns true if {@link #cover} indexes nothing more. */
    public synchronized boolean isFull() {
        return entries >= MAX_ENTRIES;
    }

    /** Returns true if a span is still in its log, and short enough for {@link #cover}. */
    public static boolean canCover(Span span) {
        return span.from >= span.partition.logStartOffset()
                && span.end - span.from <= MAX_SCANNED_RECORDS;
    }

    /** Returns true if all records of a span are indexed. */
    public synchronized boolean covers(Span span) {
        Range range = range(span);
        return range.from <= span.from && range.end >= span.end;
    }

    /** Starts a new range after a change of leadership, because offsets may have been reused. */
    private Range range(Span span) {
        Range range = ranges.get(span.partition);
        int leaderEpoch = span.partition.leaderEpoch();
        if (range == null || range.leaderEpoch != leaderEpoch) {
            version += range == null ? 0 : 1;
            range = new Range(partitions.size(), leaderEpoch, span.from);
            partitions.add(span.partition);
            ranges.put(span.partition, range);
        }
        return range;
    }

    /**
     * Indexes a span below the high watermark, as far as it is readable and within the limits.
     *
     * @param then called on the executor afterwards, unless the result is false
     * @return false if there is nothing to do
     */
    public boolean cover(Span span, Runnable then) {
        Scan scan = nextScan(span);
        if (scan != null) {
            scan.start(
                    () -> {
                        if (!cover(span, then)) {
                            then.run();
                        }
                    });
        }
        return scan != null;
    }

    private synchronized @Nullable Scan nextScan(Span span) {
        Range range = range(span);
        if (isFull()) {
            return null;
        }
        if (range.end < span.end) {
            if (!canCover(new Span(span.partition, range.end, span.end))) {
                restart(range, Math.max(range.end, span.from));
            }
            return new Scan(range, new Span(span.partition, range.end, span.end));
        }
        return span.from < range.from && span.from >= range.floor
                ? new Scan(range, new Span(span.partition, span.from, range.from))
                : null;
    }

    private void restart(Range range, long offset) {
        range.from = offset;
        range.end = offset;
        version++;
    }

    /** Returns a number that changes when a span that was covered may no longer be. */
    public synchronized int version() {
        return version;
    }

    /** Adds the keys of a span that overlaps or touches its range. */
    private void add(Range range, long from, long end, Collection<Integer> keys) {
        if (from > range.end || end < range.from) {
            return;
        }
        range.from = Math.min(range.from, from);
        range.end = Math.max(range.end, end);
        for (int key : keys) {
            int[] numbers = rangesOf(key);
            int index = -Arrays.binarySearch(numbers, range.number) - 1;
            if (index >= 0) {
                int[] grown = Arrays.copyOf(numbers, numbers.length + 1);
                System.arraycopy(numbers, index, grown, index + 1, numbers.length - index);
                grown[index] = range.number;
                rangesByKey.put(key, grown);
                entries++;
            }
        }
    }

    private int[] rangesOf(int key) {
        int[] numbers = rangesByKey.get(key);
        return numbers == null ? NONE : numbers;
    }

    /**
     * Like {@link #covers}, but first indexes the records after the range if they are in memory.
     * Does not block.
     */
    public synchronized boolean coverFromMemory(Span span) {
        Range range = range(span);
        // Exceeds the limit, so that a span that a search has found covered can stay so.
        if (range.from <= span.from && range.end < span.end && entries < 2 * MAX_ENTRIES) {
            addFromMemory(range, span);
        }
        return covers(span);
    }

    private void addFromMemory(Range range, Span span) {
        try (FetchedBatches batches =
                UnwatchedReads.readCached(
                        span.partition, range.end, STEP_BYTES, Visibility.COMMITTED)) {
            if (batches != null) {
                var found = new LevelKeys(span.partition.topic());
                found.scan.show(batches, range.end, span.end, found);
                add(range, range.end, Math.min(batches.nextOffset(), span.end), found.keys);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot index log {}; readers scan it instead", span.partition.logId(), e);
        }
    }

    /** Returns the partitions in whose indexed records one of the filters may match. */
    public synchronized List<Partition> matching(List<AddressFilter> filters) {
        BitSet matching = new BitSet();
        Arrays.stream(rangesOf(LevelKeys.MARKER)).forEach(matching::set);
        for (AddressFilter filter : filters) {
            int[] keys = LevelKeys.of(filter);
            if (keys.length == 0) {
                matching.set(0, partitions.size());
                break;
            }
            int[] fewest = rangesOf(keys[0]);
            for (int key : keys) {
                fewest = rangesOf(key).length < fewest.length ? rangesOf(key) : fewest;
            }
            for (int number : fewest) {
                if (Arrays.stream(keys)
                        .allMatch(it -> Arrays.binarySearch(rangesOf(it), number) >= 0)) {
                    matching.set(number);
                }
            }
        }
        return matching.stream().mapToObj(partitions::get).toList();
    }

    /** Reads one span in steps, and then adds it to its range. */
    private final class Scan {
        private final Range range;
        private final Span span;
        private final LevelKeys found;
        private Runnable done = () -> {};
        private long next;
        private long readBytes;

        Scan(Range range, Span span) {
            this.range = range;
            this.span = span;
            this.found = new LevelKeys(span.partition.topic());
            this.next = span.from;
        }

        void start(Runnable then) {
            done = then;
            read();
        }

        private void read() {
            UnwatchedReads.read(
                    span.partition,
                    next,
                    STEP_BYTES,
                    Visibility.COMMITTED,
                    executor,
                    this::completed);
        }

        private void completed(@Nullable FetchedBatches batches, @Nullable Refusal refusal) {
            long before = next;
            if (batches != null) {
                try (batches) {
                    found.scan.show(batches, next, span.end, found);
                    readBytes += batches.sizeInBytes();
                    next = Math.clamp(batches.nextOffset(), next, span.end);
                } catch (IOException | RuntimeException e) {
                    LOG.debug(
                            "Cannot index log {}; readers scan it instead",
                            span.partition.logId(),
                            e);
                }
            }
            if (next > before && next < span.end && readBytes < MAX_SCANNED_BYTES) {
                read();
            } else {
                finish();
                done.run();
            }
        }

        private void finish() {
            synchronized (LevelIndex.this) {
                if (next == span.end) {
                    add(range, span.from, span.end, found.keys);
                } else {
                    range.floor = span.end;
                    if (range.end < span.end) {
                        restart(range, span.end);
                    }
                }
            }
        }
    }
}
