// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import static java.util.stream.Collectors.groupingBy;

import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.partition.TieredLog.StoredStub;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Finds the records that a cycle would give up, by reading the bodies of all stubs as that cycle
 * would. It changes nothing. Not thread-safe; blocks.
 */
public final class LossPreview {
    /** The size of the bodies that are read together. */
    private static final int WINDOW_BYTES = 16 << 20;

    /**
     * The result of a preview.
     *
     * @param lost describes the ranges of the lost records
     * @param unreachable the nodes that may have copies, which a forced removal does not wait for
     * @param unchecked why a store or a group could not be read; none of its records is counted
     * @param packs the packs of the lost records
     */
    public record Findings(
            long lostRecords,
            List<String> lost,
            List<String> unreachable,
            List<String> unchecked,
            Set<PackId> packs) {}

    private static final class CheckedBody implements PackReader.Body {
        final StoredStub stored;
        private boolean intact;

        CheckedBody(StoredStub stored) {
            this.stored = stored;
        }

        @Override
        public BatchStub stub() {
            return stored.stub();
        }

        @Override
        public boolean fill(byte[] part, int position) {
            intact = intact || stub().matches(part, stub().position() - position);
            return intact;
        }

        @Override
        public boolean isFilled() {
            return intact;
        }

        int place() {
            return stub().pack().place();
        }
    }

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final PackReader reader;
    private final LostRecords lost;
    private final Set<String> unreachable = new ConcurrentSkipListSet<>();
    private final Map<Integer, String> unchecked = new TreeMap<>();
    private final Set<PackId> lostPacks = new HashSet<>();
    private final List<CheckedBody> window = new ArrayList<>();
    private long windowBytes;

    /**
     * Prepares a preview.
     *
     * @param abandonedGroup the group whose forced removal is examined, or null for all places
     */
    LossPreview(TierEnvironment environment, @Nullable Integer abandonedGroup) throws IOException {
        this.environment = environment;
        this.access = environment.access();
        if (abandonedGroup == null) {
            this.lost = new LostRecords();
            this.reader = access.packs;
        } else {
            this.lost = LostRecords.ofPlaces(abandonedGroup::equals);
            this.reader =
                    new PackReader(
                            access.groups().withoutUnreachableNodes(unreachable::add)::read,
                            access.packCache,
                            access.tasks,
                            environment.clock());
        }
    }

    Findings run() throws IOException {
        for (TieredLog log : environment.logs().tieredLogs()) {
            if (log.info().needsPacks()) {
                try {
                    log.forEachStub(log.info().stubEnd(), stub -> visit(log, stub));
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
                checkWindow(log);
            }
        }
        return new Findings(
                lost.count(),
                lost.ranges(),
                lost.count() == 0 ? List.of() : List.copyOf(unreachable),
                List.copyOf(unchecked.values()),
                Set.copyOf(lostPacks));
    }

    private void visit(TieredLog log, StoredStub stored) {
        if (lost.covers(stored.stub().pack())) {
            window.add(new CheckedBody(stored));
            windowBytes += stored.stub().length();
        }
        if (windowBytes >= WINDOW_BYTES) {
            try {
                checkWindow(log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void checkWindow(TieredLog log) throws IOException {
        window.stream().collect(groupingBy(CheckedBody::place)).forEach(this::read);
        window.removeIf(it -> it.isFilled() || unchecked.containsKey(it.place()));
        if (!window.isEmpty()) {
            var copies = new UploadedBodies(access, StoreKeys.ofLog(log));
            List<LostRecords.Range> ranges = new ArrayList<>();
            for (CheckedBody body : window) {
                if (copies.find(body.stub(), body.stored.from()) == null) {
                    lostPacks.add(body.stub().pack());
                    ranges.add(new LostRecords.Range(body.stored.from(), body.stored.to()));
                }
            }
            lost.add(log.toString(), ranges, _ -> {});
        }
        window.clear();
        windowBytes = 0;
    }

    /** After a failure, it skips the rest of that place. */
    private void read(int place, List<CheckedBody> bodies) {
        if (!unchecked.containsKey(place)) {
            reader.fill(bodies).values().forEach(it -> unchecked.put(place, Tasks.describe(it)));
        }
    }
}
