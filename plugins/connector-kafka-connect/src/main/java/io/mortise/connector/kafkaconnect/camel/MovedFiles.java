// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.camel;

import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.runtime.Clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Watches the files that a source has stored and moved. An upload that has stalled continues into
 * the moved file, so a file that has grown is a gap in the input. Thread-safe.
 *
 * <p>Each watched file is a position, {@code moved PATH}, with its stored size and the time of the
 * move, so the watch survives a restart. The time between two checks of a file doubles, because
 * most uploads that resume do so soon.
 */
final class MovedFiles {
    private static final String PREFIX = "moved ";
    private static final int MAX_FILES = 10_000;
    private static final int MAX_CHECKS_PER_POLL = 100;
    private static final long FIRST_CHECK_MILLIS = 2_000;
    private static final long WATCH_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** The time after which a busy source interrupts its records to store changed positions. */
    private static final long STORE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Reads the sizes of files on the server. */
    interface Sizes {
        /** Returns the size of a file in bytes, or -1 if it does not exist. */
        long of(String path) throws Exception;
    }

    /** The positions that the broker must store and delete. */
    record Changes(List<SourcePosition> stored, List<String> removed) {}

    private record Watch(String path, long bytes, long movedMillis, long checkMillis) {}

    private final Clock clock;

    /** The watched files by path, with the oldest first. */
    private final SequencedMap<String, Watch> watches = new LinkedHashMap<>();

    /** The paths whose stored positions are out of date. */
    private final Set<String> changed = new HashSet<>();

    private final List<InputGap> gaps = new ArrayList<>();

    /** The files of {@link #gaps}. Their positions stay until the broker has received the gaps. */
    private final List<String> grown = new ArrayList<>();

    private long takenNanos;

    MovedFiles(Clock clock, Map<String, String> positions) {
        this.clock = clock;
        this.takenNanos = clock.nanoTime();
        positions.entrySet().stream()
                .filter(it -> it.getKey().startsWith(PREFIX))
                .map(it -> parse(it.getKey().substring(PREFIX.length()), it.getValue()))
                .sorted(Comparator.comparingLong(Watch::movedMillis))
                .forEach(it -> watches.put(it.path(), it));
    }

    private static Watch parse(String path, String position) {
        if (!position.matches("\\d{1,18} \\d{1,18}")) {
            throw new IllegalArgumentException(
                    "the position '" + position + "' does not have the form BYTES MILLIS");
        }
        String[] fields = position.split(" ", -1);
        return new Watch(path, Long.parseLong(fields[0]), Long.parseLong(fields[1]), 0);
    }

    /** Starts to watch a file of which the given number of bytes is stored. */
    synchronized void add(String path, long bytes) {
        long now = clock.wallMillis();
        watches.putLast(path, new Watch(path, bytes, now, now + FIRST_CHECK_MILLIS));
        changed.add(path);
        if (watches.size() > MAX_FILES) {
            changed.add(watches.pollFirstEntry().getKey());
        }
    }

    /** Checks the files that are due. Only the thread that calls {@link #add} may call this. */
    void check(Sizes sizes) throws Exception {
        for (Watch watch : due()) {
            update(watch, sizes.of(watch.path()));
        }
    }

    private synchronized List<Watch> due() {
        long now = clock.wallMillis();
        return watches.values().stream()
                .filter(it -> it.checkMillis() <= now)
                .limit(MAX_CHECKS_PER_POLL)
                .toList();
    }

    private synchronized void update(Watch watch, long bytes) {
        long now = clock.wallMillis();
        long ageMillis = now - watch.movedMillis();
        if (bytes > watch.bytes()) {
            watches.remove(watch.path());
            grown.add(watch.path());
            gaps.add(gap(watch, bytes));
        } else if (bytes < 0 || ageMillis >= WATCH_MILLIS) {
            watches.remove(watch.path());
            changed.add(watch.path());
        } else {
            long checkMillis =
                    Math.min(
                            now + Math.max(ageMillis, FIRST_CHECK_MILLIS),
                            watch.movedMillis() + WATCH_MILLIS);
            watches.put(
                    watch.path(),
                    new Watch(watch.path(), watch.bytes(), watch.movedMillis(), checkMillis));
        }
    }

    private static InputGap gap(Watch watch, long bytes) {
        return new InputGap(
                "the file %s has grown to %d bytes after its first %d were stored"
                        .formatted(watch.path(), bytes, watch.bytes()),
                1,
                "When its upload has ended, move it back to store it again, or remove it. Then"
                        + " restart the connector");
    }

    /** Returns the gaps that were found since the last call. */
    synchronized List<InputGap> takeGaps() {
        List<InputGap> taken = List.copyOf(gaps);
        changed.addAll(grown);
        gaps.clear();
        grown.clear();
        return taken;
    }

    /** Returns true if changes have to be stored although more records are waiting. */
    synchronized boolean hasOverdueChanges() {
        return !changed.isEmpty() && clock.nanoTime() - takenNanos >= STORE_NANOS;
    }

    /** Returns the changes of the positions since the last call. */
    synchronized Changes takeChanges() {
        List<SourcePosition> stored = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (String path : changed) {
            Watch watch = watches.get(path);
            if (watch == null) {
                removed.add(PREFIX + path);
            } else {
                stored.add(
                        new SourcePosition(
                                PREFIX + path, watch.bytes() + " " + watch.movedMillis()));
            }
        }
        changed.clear();
        takenNanos = clock.nanoTime();
        return new Changes(stored, removed);
    }
}
