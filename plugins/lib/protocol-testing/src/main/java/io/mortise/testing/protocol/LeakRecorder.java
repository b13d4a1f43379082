// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Records the buffers that Netty reports as leaked. Netty reports each place of allocation only
 * once, so one recorder has to cover all tests of a plugin.
 */
final class LeakRecorder implements AutoCloseable {
    private final List<String> leaks = new CopyOnWriteArrayList<>();

    LeakRecorder() throws InterruptedException {
        collect(); // The leaks of earlier tests in this JVM are not the plugin's.
        ByteBufUtil.setLeakListener((type, records) -> leaks.add(type + records));
    }

    /** Returns the reports of all buffers that have become unreachable without being released. */
    List<String> leaks() throws InterruptedException {
        collect();
        return List.copyOf(leaks);
    }

    private static void collect() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            System.gc();
            Thread.sleep(50); // Another thread enqueues the cleared references.
            ByteBufAllocator.DEFAULT.buffer().release(); // Netty reports when it allocates.
        }
    }

    @Override
    public void close() {
        ByteBufUtil.setLeakListener(null);
    }
}
