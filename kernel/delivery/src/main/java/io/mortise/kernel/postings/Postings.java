// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * An index that finds the offsets in a log that a filter may match. Nothing is indexed on append. A
 * range is indexed outside the event loops when the first selective reader reaches it, and later
 * readers reuse the result. The index is derived from the log and may be lost at any time. It has
 * no false negatives, but callers must check for false positives. Thread-safe.
 */
public final class Postings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Postings.class);
    private static final long TIDY_NANOS = 60_000_000_000L;

    private static final int WORTHWHILE = 1024;
    private static final int COPIED_PER_NEW = 8;
    private static final long MAX_BYTES = 32 << 20;

    /** The maximum number of blocks built concurrently. Each briefly takes one or two megabytes. */
    private static final int AT_ONCE = 4;

    /** The maximum number of filters for which using the index is worthwhile. */
    private static final int MAX_FILTERS = 64;

    /** Limits the files of records that are only in an object store to about 256 MB. */
    private static final int MAX_COLD_FILES = 512;

    /** The disk space that must remain free after a block file is written. */
    private static final long SPARE_BYTES = 256L << 20;

    /** A partition whose blocks are built on another node, so that its log need not be fetched. */
    public interface Remote {
        /** Obtains the result of {@link Postings#export} from that node. */
        void fetchBlock(long offset, Consumer<ByteBuffer> block);
    }

    private final Topics topics;
    private final Scheduler scheduler;
    private final FileLayer files;
    private final int worthwhile;
    private final long mostBytes;
    private final Metrics.Counter indexed;
    private final Metrics.Counter looked;
    private final List<Registration> registrations;

    /** Guards the in-memory state. No I/O is performed while it is held. */
    private final ReentrantLock lock = new ReentrantLock();

    /** The cached blocks, least recently used first. */
    private final LinkedHashMap<Cell, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);

    /** The callbacks that wait for each cell that is being indexed. */
    private final Map<Cell, List<Runnable>> underWay = new HashMap<>();

    private final ArrayDeque<Runnable> due = new ArrayDeque<>();
    private int running;

    /** True if the index has been queried since the last cleanup. */
    private boolean asked;

    private volatile long bytes;

    /**
     * Creates an index with the broker's default limits.
     *
     * @param files a dedicated directory for block files
     */
    public Postings(Topics topics, Scheduler scheduler, FileLayer files, Metrics metrics) {
        this(topics, scheduler, files, metrics, WORTHWHILE, MAX_BYTES);
    }

    /**
     * Creates an index with explicit limits.
     *
     * @param files a dedicated directory for block files
     * @param worthwhile the minimum number of records for which indexing is faster than reading
     * @param mostBytes the maximum size of the blocks in memory
     */
    public Postings(
            Topics topics,
            Scheduler scheduler,
            FileLayer files,
            Metrics metrics,
            int worthwhile,
            long mostBytes) {
        this.topics = topics;
        this.scheduler = scheduler;
        this.files = files;
        this.worthwhile = worthwhile;
        this.mostBytes = mostBytes;
        this.indexed =
                metrics.counter(
                        "mortise_postings_indexed_records_total",
                        "Records whose addresses were noted for readers that are behind");
        this.looked =
                metrics.counter(
                        "mortise_postings_read_records_total",
                        "Records that readers behind their feed looked at");
        this.registrations =
                List.of(
                        metrics.gauge(
                                "mortise_postings_bytes",
                                "Memory that holds noted addresses",
                                () -> bytes),
                        scheduler.repeat(this::cleanUp, TIDY_NANOS));
    }

    /** Adds to the metric of records that lagging readers have examined. */
    public void looked(int records) {
        looked.add(records);
    }

    /**
     * Creates the selection of one reader in a partition.
     *
     * @param filters the reader's filters that may match in the partition's topic
     * @return the selection, or null if the reader must read all records
     */
    public @Nullable Selection select(Partition partition, List<AddressFilter> filters) {
        if (filters.size() > MAX_FILTERS) {
            return null;
        }
        Query[] queries = new Query[filters.size() + 1];
        queries[filters.size()] = Query.MARKERS;
        for (int i = 0; i < filters.size(); i++) {
            Query query = Query.of(filters.get(i));
            if (query == null) {
                return null;
            }
            queries[i] = query;
        }
        return new Selection(this, partition, queries);
    }

    /**
     * Returns true if calling {@link #extend} is worthwhile for a reader of the offsets from {@code
     * from} to {@code end} (exclusive). Each extension copies the existing part of the block.
     */
    public boolean worthwhile(long from, long end) {
        return end - from >= Math.max(worthwhile, from % Cell.OFFSETS / COPIED_PER_NEW);
    }

    /** Returns the valid cached block that covers an offset, or null. */
    @Nullable Block find(Partition partition, long offset) {
        Cell cell = Cell.of(partition, offset);
        lock.lock();
        try {
            asked = true;
            Block known = blocks.get(cell);
            return known != null && known.covers(offset) && holds(partition, known) ? known : null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns true if a block is still valid. Offsets are reused after a log is truncated by a
     * failure or a power loss.
     */
    private static boolean holds(Partition partition, Block block) {
        return partition.leaderEpoch() == block.epoch()
                || partition.endOffsetOf(block.epoch()).endOffset() >= block.end();
    }

    /**
     * Indexes more of the records at and after {@code offset}.
     *
     * @param then called once, on any thread, when indexing has progressed or failed
     */
    public void extend(Partition partition, long offset, Runnable then) {
        Cell cell = Cell.of(partition, offset);
        lock.lock();
        try {
            List<Runnable> waiting = underWay.get(cell);
            if (waiting == null) {
                waiting = new ArrayList<>(1);
                underWay.put(cell, waiting);
                due.add(() -> begin(partition, cell, offset));
                beginDue();
            }
            waiting.add(then);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Indexes a partition from an offset to its end, or to the first record that cannot be read.
     *
     * @param done completed when indexing ends; completing it earlier cancels the work
     */
    public void extendToEnd(Partition partition, long offset, CompletableFuture<Void> done) {
        extendToEnd(partition, offset, -1, done);
    }

    private void extendToEnd(
            Partition partition, long offset, long reached, CompletableFuture<Void> done) {
        if (done.isDone() || offset >= partition.highWatermark()) {
            done.complete(null);
            return;
        }
        extend(
                partition,
                offset,
                () -> {
                    // One run may end before the offset, because it begins at the start of the
                    // cell.
                    Block block = find(partition, Cell.of(partition, offset));
                    if (block == null || block.end() <= reached) {
                        done.complete(null);
                    } else {
                        extendToEnd(partition, Math.max(offset, block.end()), block.end(), done);
                    }
                });
    }

    /**
     * Like {@link #extend}, and passes on the encoded block, which is empty if indexing has failed.
     */
    public void export(Partition partition, long offset, Consumer<byte[]> then) {
        extend(
                partition,
                offset,
                () -> {
                    Block block = find(partition, Cell.of(partition, offset));
                    then.accept(block == null ? new byte[0] : BlockFile.encode(block));
                });
    }

    private void beginDue() {
        while (running < AT_ONCE && !due.isEmpty()) {
            running++;
            scheduler.execute(due.remove());
        }
    }

    private void begin(Partition partition, Cell cell, long offset) {
        try {
            int epoch = partition.leaderEpoch();
            Block begun = find(partition, cell);
            if (begun != null && begun.covers(offset)) {
                end(cell, begun);
            } else if (partition instanceof Remote remote) {
                remote.fetchBlock(
                        offset,
                        bytes ->
                                scheduler.execute(
                                        () ->
                                                end(
                                                        cell,
                                                        bytes.hasRemaining()
                                                                ? BlockFile.decode(bytes)
                                                                : null)));
            } else {
                new Indexing(partition, epoch, cell, begun, scheduler, run -> indexed(cell, run))
                        .step();
            }
        } catch (RuntimeException e) {
            LOG.error("Cannot build postings block {}; readers scan the log instead", cell, e);
            end(cell, null);
        }
    }

    private @Nullable Block find(Partition partition, Cell cell) {
        Block held;
        lock.lock();
        try {
            held = blocks.get(cell);
        } finally {
            lock.unlock();
        }
        Block found = held == null ? read(cell) : held;
        return found != null && holds(partition, found) ? found : null;
    }

    private @Nullable Block read(Cell cell) {
        try {
            return new BlockFile(files, cell).read();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot read postings block {}; rebuilding it from the log", cell, e);
            return null;
        }
    }

    private void indexed(Cell cell, Indexing run) {
        indexed.add(run.looked());
        Block block = run.block();
        end(cell, block);
        if (block.end() == cell.end()) {
            write(cell, block);
        }
    }

    private void write(Cell cell, Block block) {
        try {
            if (files.usableBytes() > SPARE_BYTES + block.sizeBytes()) {
                new BlockFile(files, cell).write(block);
            }
        } catch (IOException e) {
            LOG.debug("Cannot write postings block {}; it will be rebuilt when needed", cell, e);
        }
    }

    private void end(Cell cell, @Nullable Block block) {
        List<Runnable> waiting;
        lock.lock();
        try {
            if (block != null && block.end() > block.from()) {
                put(cell, block);
            }
            waiting = underWay.remove(cell);
            running--;
            beginDue();
        } finally {
            lock.unlock();
        }
        if (waiting != null) {
            waiting.forEach(Runnable::run);
        }
    }

    private void put(Cell cell, Block block) {
        Block before = blocks.put(cell, block);
        long now = bytes + block.sizeBytes() - (before == null ? 0 : before.sizeBytes());
        Iterator<Block> oldest = blocks.values().iterator();
        while (now > mostBytes && blocks.size() > 1) {
            now -= oldest.next().sizeBytes();
            oldest.remove();
        }
        bytes = now;
    }

    /**
     * Deletes the files of deleted log ranges, and frees the cached blocks if the index is idle.
     */
    private void cleanUp() {
        try {
            int coldFiles = 0;
            for (String name : files.list("")) {
                Cell cell = Cell.parse(name);
                if (cell == null
                        || isBelow(cell, Partition::logStartOffset)
                        || (isBelow(cell, Partition::localStartOffset)
                                && ++coldFiles > MAX_COLD_FILES)) {
                    files.delete(name);
                }
            }
        } catch (IOException e) {
            LOG.debug("Cannot delete obsolete postings files; retrying at the next cleanup", e);
        }
        letGoIfIdle();
    }

    private void letGoIfIdle() {
        lock.lock();
        try {
            if (!asked) {
                blocks.clear();
                bytes = 0;
            }
            asked = false;
        } finally {
            lock.unlock();
        }
    }

    private boolean isBelow(Cell cell, ToLongFunction<Partition> start) {
        Topic topic = topics.find(cell.topic());
        if (topic == null || cell.partition() >= topic.partitionCount()) {
            return true;
        }
        Partition partition = topic.partition(cell.partition());
        return partition != null && start.applyAsLong(partition) >= cell.end();
    }

    @Override
    public void close() {
        registrations.forEach(Registration::close);
    }
}
