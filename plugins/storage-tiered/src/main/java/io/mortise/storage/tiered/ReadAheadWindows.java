// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.runtime.Clock;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Recognizes sequential readers, and decides how many blocks to read ahead for each. A window
 * doubles with every block, up to what its reader consumes in two seconds. Thread-safe.
 */
final class ReadAheadWindows {
    /** At 100 ms for each request, this allows one reader about 300 MB/s. */
    private static final int MAX_BLOCKS = 32;

    private static final int MAX_READERS = 4096;
    private static final long HORIZON_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Position(String log, long offset) {}

    /** The next window of a reader, and the time at which it received its current block. */
    private record Window(int blocks, long sinceNanos) {}

    private final Clock clock;
    private final SequencedMap<Position, Window> windows = new LinkedHashMap<>();

    ReadAheadWindows(Clock clock) {
        this.clock = clock;
    }

    /**
     * Returns the window of a reader that enters a block, or 0 if it has not read the previous one.
     */
    synchronized int enter(String log, long offset, Block block) {
        Window window = windows.remove(new Position(log, Math.min(offset, block.baseOffset())));
        return window == null
                ? 0
                : Math.clamp(
                        HORIZON_NANOS / Math.max(1, clock.nanoTime() - window.sinceNanos),
                        0,
                        window.blocks);
    }

    /** Notes that a reader with a window has received a block. */
    synchronized void delivered(String log, Block block, int window) {
        var position = new Position(log, block.endOffset());
        if (window > 0 || !windows.containsKey(position)) {
            windows.putLast(
                    position, new Window(Math.clamp(2L * window, 2, MAX_BLOCKS), clock.nanoTime()));
        }
        if (windows.size() > MAX_READERS) {
            windows.pollFirstEntry();
        }
    }
}
