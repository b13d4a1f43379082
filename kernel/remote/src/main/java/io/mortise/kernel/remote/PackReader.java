// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * Reads the bodies of stubs, with one request for those that are close together in a pack.
 * Thread-safe; it blocks.
 */
final class PackReader {
    private static final int MAX_REQUESTS = 32;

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
    private final Semaphore requests = new Semaphore(MAX_REQUESTS, true);

    PackReader(Source source, PackCache cache, Tasks tasks) {
        this.source = source;
        this.cache = cache;
        this.tasks = tasks;
    }

    /**
     * Fills in every body that exists and is intact.
     *
     * @param recent true to read and cache whole packs
     * @throws IOException if the store or a group does not tell whether it has one of them
     */
    void fill(List<? extends Body> bodies, boolean recent) throws IOException {
        List<List<Body>> ranges = new ArrayList<>();
        for (Body body : bodies.stream().sorted(BY_PLACE).toList()) {
            if (ranges.isEmpty() || !isNear(ranges.getLast().getLast().stub(), body.stub())) {
                ranges.add(new ArrayList<>());
            }
            ranges.getLast().add(body);
        }
        tasks.forEach(
                ranges,
                MAX_REQUESTS,
                range -> fillRange(range, recent && ranges.size() <= MAX_RECENT_PACKS));
    }

    private static boolean isNear(BatchStub last, BatchStub next) {
        return last.pack().equals(next.pack())
                && next.position() - last.position() - last.length() <= GAP_BYTES + next.length();
    }

    private void fillRange(List<Body> range, boolean whole) throws IOException {
        PackId pack = range.getFirst().stub().pack();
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
        requests.acquireUninterruptibly();
        try {
            return source.read(pack, position, length, intact);
        } finally {
            requests.release();
        }
    }
}
