// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads the bodies of stubs, with one request for those that are close together in a pack. The
 * store and each journal group have limits of their own, and fail separately. Thread-safe; it
 * blocks.
 */
final class PackReader {
    /** A gap is read too, unless it exceeds the following body by this much. */
    private static final int GAP_BYTES = 16 << 10;

    /** A reader that needs more packs than this is behind the others, and gets only its ranges. */
    private static final int MAX_RECENT_PACKS = 4;

    private static final Comparator<Body> BY_PLACE =
            Comparator.<Body>comparingLong(it -> it.stub().pack().token())
                    .thenComparingLong(it -> it.stub().pack().epoch())
                    .thenComparingInt(it -> it.stub().pack().place())
                    .thenComparingInt(it -> it.stub().position());

    /** See {@link GroupPacks#read}. */
    interface Source {
        byte[] read(PackId pack, int position, int length, Predicate<byte[]> intact)
                throws IOException;
    }

    /** Receives the body of one stub. One thread fills it. */
    interface Body {
        BatchStub stub();

        /**
         * Takes the body from a part of its pack that begins at a position, unless it is damaged
         * there. Returns {@link #isFilled}.
         */
        boolean fill(byte[] part, int position);

        boolean isFilled();
    }

    private final Source source;
    private final PackCache cache;
    private final Tasks tasks;
    private final Clock clock;
    private final Map<Integer, PlaceLimits> limits = new ConcurrentHashMap<>();

    PackReader(Source source, PackCache cache, Tasks tasks, Clock clock) {
        this.source = source;
        this.cache = cache;
        this.tasks = tasks;
        this.clock = clock;
    }

    /**
     * Fills in every body that exists and is intact, for a task that waits for each place.
     *
     * @return the failure of each place that does not tell whether it has one of the bodies
     */
    Map<Integer, IOException> fill(List<? extends Body> bodies) {
        return forEachPlace(rangesOf(bodies), ranges -> fillRanges(ranges, false));
    }

    /**
     * Like {@link #fill}, for a client. It does not queue for a group that is stalled.
     *
     * @param recent true to read and cache whole packs
     */
    Map<Integer, IOException> fillForReader(List<? extends Body> bodies, boolean recent) {
        List<List<Body>> all = rangesOf(bodies);
        boolean whole = recent && all.size() <= MAX_RECENT_PACKS;
        return forEachPlace(
                all,
                ranges -> {
                    PackId pack = packOf(ranges.getFirst());
                    if (pack.isInStore() || ranges.stream().allMatch(it -> cache.has(packOf(it)))) {
                        fillRanges(ranges, whole);
                        return;
                    }
                    limitsOf(pack).enter();
                    try {
                        fillRanges(ranges, whole);
                    } finally {
                        limitsOf(pack).leave();
                    }
                });
    }

    private Map<Integer, IOException> forEachPlace(
            List<List<Body>> ranges, Tasks.Action<List<List<Body>>> action) {
        var byPlace = ranges.stream().collect(Collectors.groupingBy(it -> packOf(it).place()));
        Map<Integer, IOException> failures = new ConcurrentSkipListMap<>();
        List<Supplier<Boolean>> parts = new ArrayList<>();
        byPlace.forEach(
                (place, ofPlace) -> {
                    Supplier<Boolean> part =
                            () -> {
                                try {
                                    action.run(ofPlace);
                                } catch (IOException e) {
                                    failures.put(place, e);
                                }
                                return true;
                            };
                    parts.add(parts.isEmpty() ? part : tasks.fork(part));
                });
        for (Supplier<Boolean> part : parts) {
            var _ = part.get();
        }
        return failures;
    }

    private void fillRanges(List<List<Body>> ranges, boolean whole) throws IOException {
        tasks.forEach(ranges, PlaceLimits.MAX_REQUESTS, range -> fillRange(range, whole));
    }

    private PlaceLimits limitsOf(PackId pack) {
        return limits.computeIfAbsent(pack.place(), place -> new PlaceLimits(place, clock));
    }

    private static PackId packOf(List<Body> range) {
        return range.getFirst().stub().pack();
    }

    private static List<List<Body>> rangesOf(List<? extends Body> bodies) {
        List<List<Body>> ranges = new ArrayList<>();
        for (Body body : bodies.stream().sorted(BY_PLACE).toList()) {
            if (ranges.isEmpty() || !isNear(ranges.getLast().getLast().stub(), body.stub())) {
                ranges.add(new ArrayList<>());
            }
            ranges.getLast().add(body);
        }
        return ranges;
    }

    private static boolean isNear(BatchStub last, BatchStub next) {
        return last.pack().equals(next.pack())
                && next.position() - last.position() - last.length() <= GAP_BYTES + next.length();
    }

    private void fillRange(List<Body> range, boolean whole) throws IOException {
        PackId pack = packOf(range);
        byte[] cached = whole ? loadWhole(range.getFirst().stub()) : cache.find(pack);
        if ((cached != null && fillFrom(range, cached, 0)) || fillFromCopies(range)) {
            return;
        }
        // A journal node refuses a whole range for one damaged chunk.
        if (!pack.isInStore() && range.size() > 1) {
            for (Body body : range) {
                if (!body.isFilled()) {
                    fillFromCopies(List.of(body));
                }
            }
        }
    }

    private byte @Nullable [] loadWhole(BatchStub stub) throws IOException {
        try {
            return cache.load(
                    stub.pack(),
                    stub.packBytes(),
                    () -> read(stub.pack(), 0, stub.packBytes(), _ -> true));
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    /** Returns false if a body is intact in no copy. */
    private boolean fillFromCopies(List<Body> range) throws IOException {
        BatchStub first = range.getFirst().stub();
        BatchStub last = range.getLast().stub();
        try {
            read(
                    first.pack(),
                    first.position(),
                    last.position() + last.length() - first.position(),
                    copy -> fillFrom(range, copy, first.position()));
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static boolean fillFrom(List<Body> range, byte[] part, int position) {
        boolean intact = true;
        for (Body body : range) {
            intact &= body.fill(part, position);
        }
        return intact;
    }

    private byte[] read(PackId pack, int position, int length, Predicate<byte[]> intact)
            throws IOException {
        Semaphore requests = limitsOf(pack).requests;
        requests.acquireUninterruptibly();
        try {
            return source.read(pack, position, length, intact);
        } finally {
            requests.release();
        }
    }
}
