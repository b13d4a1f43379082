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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Says where in a log there may be something that a filter matches. Nothing is noted as records are
 * appended: a range is looked through when the first reader comes to it that wants little of it,
 * aside of the event loops, and all others find what was noted then. It is derived from the log and
 * may be lost at any time; what it leaves out is certain, what it names has to be looked at. Any
 * thread.
 */
public final class Postings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Postings.class);
    private static final long TIDY_NANOS = 60_000_000_000L;

    private static final int WORTHWHILE = 1024;
    private static final int COPIED_PER_NEW = 8;
    private static final long MAX_BYTES = 32 << 20;

    /** So many blocks are made side by side: each takes a megabyte or two for a moment. */
    private static final int AT_ONCE = 4;

    /** Beyond this, a reader wants too much for it to pay. */
    private static final int MAX_FILTERS = 64;

    /** Files of it leave alone so much of the disk. */
    private static final long SPARE_BYTES = 256L << 20;

    private final Topics topics;
    private final Scheduler scheduler;
    private final FileLayer files;
    private final int worthwhile;
    private final long mostBytes;
    private final Metrics.Counter indexed;
    private final Metrics.Counter looked;
    private final List<Registration> registrations;

    /** Memory only is touched under it. */
    private final ReentrantLock lock = new ReentrantLock();

    /** The one that was used last comes last. */
    private final LinkedHashMap<Cell, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);

    /** Who waits for what is being found out. */
    private final Map<Cell, List<Runnable>> underWay = new HashMap<>();

    private final ArrayDeque<Runnable> due = new ArrayDeque<>();
    private int running;

    /** Since it was tidied last. */
    private boolean asked;

    private volatile long bytes;

    /**
     * As large as a broker needs it.
     *
     * @param files where blocks are kept, a directory of its own
     */
    public Postings(Topics topics, Scheduler scheduler, FileLayer files, Metrics metrics) {
        this(topics, scheduler, files, metrics, WORTHWHILE, MAX_BYTES);
    }

    /**
     * @param files where blocks are kept, a directory of its own
     * @param worthwhile fewer records are read faster than noted
     * @param mostBytes of what is held in memory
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
                        scheduler.repeat(this::tidy, TIDY_NANOS));
    }

    /** A reader behind its feed has looked at so many records. */
    public void looked(int records) {
        looked.add(records);
    }

    /**
     * What one reader looks for in a partition.
     *
     * @param filters that may match in its topic
     * @return null if it has to read everything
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
     * Whether it pays to {@link #extend} for who reads from one offset to below another: what is
     * there of a block is copied each time.
     */
    public boolean worthwhile(long from, long end) {
        return end - from >= Math.max(worthwhile, from % Cell.OFFSETS / COPIED_PER_NEW);
    }

    /** What is known of an offset, or null. */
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

    /** Offsets of a log that failed, or lost its end with the power, are given again. */
    private static boolean holds(Partition partition, Block block) {
        return partition.leaderEpoch() == block.epoch()
                || partition.endOffsetOf(block.epoch()).endOffset() >= block.end();
    }

    /**
     * Finds out more of the records at and behind {@code offset}.
     *
     * @param then told once, on any thread, when more is known, or cannot be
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
     * @param done completed at the end; completing it earlier stops the work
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
            } else {
                new Indexing(partition, epoch, cell, begun, scheduler, run -> indexed(cell, run))
                        .step();
            }
        } catch (RuntimeException e) {
            LOG.error("{} cannot be made", cell, e);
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
            LOG.debug("{} cannot be read and is made again", cell, e);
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
            LOG.debug("{} is not kept", cell, e);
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

    /** Lets go of what its log has let go of, and of memory that nobody needs. */
    private void tidy() {
        try {
            for (String name : files.list("")) {
                Cell cell = Cell.parse(name);
                if (cell == null || over(cell)) {
                    files.delete(name);
                }
            }
        } catch (IOException e) {
            LOG.debug("Files of postings cannot be deleted", e);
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

    private boolean over(Cell cell) {
        Topic topic = topics.find(cell.topic());
        if (topic == null || cell.partition() >= topic.partitionCount()) {
            return true;
        }
        Partition partition = topic.partition(cell.partition());
        return partition != null && partition.logStartOffset() >= cell.end();
    }

    @Override
    public void close() {
        registrations.forEach(Registration::close);
    }
}
