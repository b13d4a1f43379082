// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.PluginDefinitions;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A metadata entry that exists from the first use of a durable queue until a clean stop. A node
 * that finds it cannot tell which of the queues' messages were delivered. Thread-safe.
 */
final class CrashMark {
    private static final String OWNER = "$queues";
    private static final String NAME = "in-use";
    private static final long CLOSE_SECONDS = 1;

    private final Metadata metadata;
    private final Definitions definitions;

    /** Whether the mark existed at the first call of {@link #set}, or null before it. */
    private @Nullable Boolean found;

    CrashMark(Metadata metadata) {
        this.metadata = metadata;
        this.definitions = new PluginDefinitions(metadata, OWNER);
    }

    /**
     * Begins to store the mark, and returns true if an earlier run has left it. A refusal is
     * ignored, so that queues keep consuming while the disk is full.
     */
    synchronized boolean set() {
        boolean stored =
                metadata.image().definitions().find(new DefinitionKey(OWNER, NAME)) != null;
        boolean crashed = found == null ? stored : found;
        found = crashed;
        if (!stored) {
            var _ = definitions.replace(NAME, null, "");
        }
        return crashed;
    }

    /**
     * Call it after the queues have stored their acknowledgements. Blocks for up to a second. If
     * the mark stays, the next start treats this stop as a crash.
     */
    void close() throws InterruptedException {
        if (isInUse()) {
            var ended = new CountDownLatch(1);
            definitions.replace(NAME, "", null).whenComplete((_, _) -> ended.countDown());
            var _ = ended.await(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private synchronized boolean isInUse() {
        return found != null;
    }
}
