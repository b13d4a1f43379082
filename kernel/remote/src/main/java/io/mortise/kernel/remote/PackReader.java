// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.JoinedBatches.Slot;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;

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

    private static final Comparator<Slot> BY_PLACE =
            Comparator.<Slot>comparingLong(it -> it.stub.pack().token())
                    .thenComparingLong(it -> it.stub.pack().epoch())
                    .thenComparingInt(it -> it.stub.pack().place())
                    .thenComparingInt(it -> it.stub.position());

    /** See {@link GroupPacks#read}. */
    interface Source {
        byte[] read(PackId pack, int position, int length) throws IOException;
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
    void fill(List<JoinedBatches> runs, boolean recent) throws IOException {
        List<List<Slot>> ranges = new ArrayList<>();
        for (Slot slot : runs.stream().flatMap(it -> it.slots.stream()).sorted(BY_PLACE).toList()) {
            if (ranges.isEmpty() || !isNear(ranges.getLast().getLast().stub, slot.stub)) {
                ranges.add(new ArrayList<>());
            }
            ranges.getLast().add(slot);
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

    private void fillRange(List<Slot> range, boolean whole) throws IOException {
        BatchStub first = range.getFirst().stub;
        BatchStub last = range.getLast().stub;
        PackId pack = first.pack();
        try {
            byte[] cached =
                    whole
                            ? cache.load(
                                    pack, first.packBytes(), () -> read(pack, 0, first.packBytes()))
                            : cache.find(pack);
            boolean intact = cached != null && fillFrom(range, cached, 0);
            // Only a body that fails its checksum twice counts as damaged.
            for (int attempt = 0; attempt < 2 && !intact; attempt++) {
                intact =
                        fillFrom(
                                range,
                                read(
                                        pack,
                                        first.position(),
                                        last.position() + last.length() - first.position()),
                                first.position());
            }
        } catch (NoSuchFileException _) {
            // The slots remain lost.
        }
    }

    private static boolean fillFrom(List<Slot> range, byte[] part, int position) {
        boolean intact = true;
        for (Slot slot : range) {
            intact &= slot.fill(part, position);
        }
        return intact;
    }

    private byte[] read(PackId pack, int position, int length) throws IOException {
        requests.acquireUninterruptibly();
        try {
            return source.read(pack, position, length);
        } finally {
            requests.release();
        }
    }
}
