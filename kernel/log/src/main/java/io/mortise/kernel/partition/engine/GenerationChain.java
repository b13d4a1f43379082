// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.partition.settings.Generation;
import io.mortise.spi.LogId;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.ImmediateReads;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.OffsetOutOfRangeException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Presents the generations of a partition as a single log. Each generation ends where the next
 * begins, or earlier if its engine lost data that was not guaranteed to be durable. Only the last
 * generation receives appends.
 *
 * <p>Follows the threading rules of {@link LogStorage}. Generations are added, replaced and removed
 * under the lock of {@code LogControl}, and their logs are closed afterwards. A reader that finds
 * the chain changed after its call repeats it, because a closed log may answer as an empty one.
 */
public final class GenerationChain implements LogStorage, ImmediateReads {
    /** A generation with its engine and its open log. */
    public record Link(Generation generation, HostedEngine engine, LogStorage log) {
        public long sizeBytes() {
            return log.extents().stream().mapToLong(LogExtent::sizeBytes).sum();
        }
    }

    private final LogId id;

    /** The generations, oldest first. Copied on write. */
    private volatile Link[] links;

    GenerationChain(LogId id, List<Link> links) {
        this.id = id;
        this.links = links.toArray(Link[]::new);
    }

    public Link active() {
        Link[] now = links;
        return now[now.length - 1];
    }

    public List<Link> links() {
        return List.of(links);
    }

    /** Adds a generation that starts at the current end offset and receives all further appends. */
    void add(Link next) {
        Link[] longer = Arrays.copyOf(links, links.length + 1);
        longer[links.length] = next;
        links = longer;
    }

    /** Returns the generations, except the last, that are empty or end by {@code offset}. */
    List<Link> endingBy(long offset) {
        List<Link> ending = new ArrayList<>();
        for (int i = 0; i + 1 < links.length; i++) {
            LogStorage log = links[i].log;
            if (log.endOffset() <= offset || log.endOffset() == log.startOffset()) {
                ending.add(links[i]);
            }
        }
        return ending;
    }

    /** Returns the generations that begin after {@code offset}, newest first. */
    List<Link> beginningAfter(long offset) {
        List<Link> later = new ArrayList<>();
        for (int i = links.length - 1; i > 0 && links[i].generation.startOffset() > offset; i--) {
            later.add(links[i]);
        }
        return later;
    }

    /** Replaces an older generation with one that has the same records. */
    void exchange(Link original, Link copy) {
        links =
                Arrays.stream(links)
                        .map(it -> it.equals(original) ? copy : it)
                        .toArray(Link[]::new);
    }

    void remove(List<Link> gone) {
        links = Arrays.stream(links).filter(it -> !gone.contains(it)).toArray(Link[]::new);
    }

    @Override
    public void append(int leaderEpoch, long baseOffset, long endOffset, ByteBuffer batches)
            throws IOException {
        active().log.append(leaderEpoch, baseOffset, endOffset, batches);
    }

    @Override
    public LogSlice read(long offset, long limit, int maxBytes) throws IOException {
        while (true) {
            Link[] now = links;
            try {
                LogSlice slice = read(now, offset, limit, maxBytes);
                if (Arrays.equals(now, links)) {
                    return slice;
                }
                slice.close();
            } catch (IOException | RuntimeException e) {
                if (Arrays.equals(now, links)) {
                    throw e;
                }
            }
        }
    }

    private LogSlice read(Link[] now, long offset, long limit, int maxBytes) throws IOException {
        if (offset < start(now)) {
            throw new OffsetOutOfRangeException(
                    id + ": offset " + offset + " is below the log start offset " + start(now));
        }
        int last = now.length - 1;
        for (int i = 0; i < last; i++) {
            LogStorage log = now[i].log;
            long from = Math.max(offset, log.startOffset());
            long end = Math.min(limit, log.endOffset());
            if (from < end) {
                LogSlice slice = log.read(from, end, maxBytes);
                if (slice.sizeInBytes() > 0) {
                    return slice;
                }
                slice.close(); // the rest of this generation is an offset gap
            }
        }
        LogStorage log = now[last].log;
        long from = Math.max(offset, log.startOffset());
        return from > offset && from >= limit
                ? new EmptySlice(offset, Math.max(offset, limit))
                : log.read(from, limit, maxBytes);
    }

    @Override
    public @Nullable LogSlice readIfReady(long offset, long limit, int maxBytes) {
        Link[] now = links;
        LogSlice slice;
        try {
            slice = readIfReady(now, offset, limit, maxBytes);
        } catch (RuntimeException e) {
            if (Arrays.equals(now, links)) {
                throw e;
            }
            return null;
        }
        if (slice != null && !Arrays.equals(now, links)) {
            slice.close();
            return null;
        }
        return slice;
    }

    private static @Nullable LogSlice readIfReady(
            Link[] now, long offset, long limit, int maxBytes) {
        int at = now.length - 1;
        while (at > 0 && now[at].log.startOffset() > offset) {
            at--;
        }
        LogStorage log = now[at].log;
        long end = at == now.length - 1 ? limit : Math.min(limit, log.endOffset());
        return offset < end && log instanceof ImmediateReads able
                ? able.readIfReady(offset, end, maxBytes)
                : null;
    }

    @Override
    public long startOffset() {
        Link[] now = links;
        return now.length == 1 ? start(now) : ofUnchangedChain(GenerationChain::start);
    }

    private <T> T ofUnchangedChain(Function<Link[], T> query) {
        while (true) {
            Link[] now = links;
            try {
                T answer = query.apply(now);
                if (Arrays.equals(now, links)) {
                    return answer;
                }
            } catch (RuntimeException e) {
                if (Arrays.equals(now, links)) {
                    throw e;
                }
            }
        }
    }

    private static long start(Link[] now) {
        for (Link link : now) {
            long start = link.log.startOffset();
            if (start < link.log.endOffset()) {
                return start;
            }
        }
        return now[now.length - 1].log.startOffset();
    }

    @Override
    public long endOffset() {
        return active().log.endOffset();
    }

    @Override
    public List<LogExtent> extents() {
        return ofUnchangedChain(GenerationChain::extents);
    }

    /** Returns the size of the generations that are in other engines than the given one. */
    public long bytesOutside(String engine) {
        return ofUnchangedChain(
                now ->
                        Arrays.stream(now)
                                .filter(it -> !it.engine.name().equals(engine))
                                .mapToLong(Link::sizeBytes)
                                .sum());
    }

    private static List<LogExtent> extents(Link[] now) {
        if (now.length == 1) {
            return now[0].log.extents();
        }
        List<LogExtent> all = new ArrayList<>();
        for (Link link : now) {
            all.addAll(link.log.extents());
        }
        return all;
    }

    @Override
    public void configure(LogConfig config) throws IOException {
        active().log.configure(config);
    }

    /** Truncates the last generation, which must contain {@code offset}. */
    @Override
    public void truncate(long offset) throws IOException {
        active().log.truncate(offset);
    }

    /**
     * Advances the start offset of the first generation. The caller must already have removed the
     * generations that end by {@code offset}.
     */
    @Override
    public void advanceStart(long offset) throws IOException {
        Link first = links[0];
        long reached = Math.min(offset, first.log.endOffset());
        if (reached > first.log.startOffset()) {
            first.log.advanceStart(reached);
        }
    }

    /**
     * Replaces the range one generation at a time, oldest first. An interruption is safe because a
     * record is removed only in favor of a later one.
     */
    @Override
    public void replace(long from, long to, List<ByteBuffer> batches) throws IOException {
        Link[] now = links;
        for (int i = 0; i < now.length; i++) {
            LogStorage log = now[i].log;
            long begin = Math.max(from, log.startOffset());
            long end = i + 1 < now.length ? Math.min(to, log.endOffset()) : to;
            if (begin < end) {
                log.replace(begin, end, within(batches, begin, end));
            }
        }
    }

    /**
     * Removes batches below the start offset from the first extent, which {@link #replace} leaves.
     * Does nothing if that extent no longer begins at {@code from}.
     */
    public void dropDeleted(long from, long to) throws IOException {
        LogStorage first = links[0].log;
        if (first.extents().getFirst().baseOffset() == from && to <= first.startOffset()) {
            first.replace(from, to, List.of());
        }
    }

    private static List<ByteBuffer> within(List<ByteBuffer> batches, long from, long to) {
        List<ByteBuffer> found = new ArrayList<>();
        for (ByteBuffer run : batches) {
            int begin = position(run, from);
            int end = position(run, to);
            if (begin < end) {
                found.add(run.duplicate().limit(end).position(begin));
            }
        }
        return found;
    }

    /** Returns the buffer position of the first batch that starts at or after {@code offset}. */
    private static int position(ByteBuffer run, long offset) {
        int at = run.position();
        while (at < run.limit() && BatchHeader.baseOffset(run, at) < offset) {
            at += BatchHeader.sizeInBytes(run, at);
        }
        return at;
    }

    @Override
    public void close() throws IOException {
        IOException failure = null;
        for (Link link : links) {
            try {
                link.log.close();
            } catch (IOException e) {
                failure = failed(failure, e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static IOException failed(@Nullable IOException earlier, IOException now) {
        if (earlier == null) {
            return now;
        }
        earlier.addSuppressed(now);
        return earlier;
    }

    /** An empty slice for an offset gap between two generations. */
    private record EmptySlice(long baseOffset, long nextOffset) implements LogSlice {
        @Override
        public int sizeInBytes() {
            return 0;
        }

        @Override
        public List<Part> parts() {
            return List.of();
        }

        @Override
        public void close() {
            // There are no resources to release.
        }
    }
}
