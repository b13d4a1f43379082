// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/** One writer's access to the numbered texts of a {@link ChunkStore}, on any node. */
public interface Chunks extends AutoCloseable {
    /**
     * Returns a chunk, or null if there is none. The caller may keep it without a copy. May block.
     *
     * @throws RefusedException if the writer is fenced, or the shard is being loaded
     */
    @Nullable String read(long number);

    /** Adds or replaces a chunk. */
    CompletionStage<Void> write(long number, String chunk);

    /** Deletes the chunks from {@code from} up to, but excluding, {@code to}. */
    CompletionStage<Void> delete(long from, long to);

    /** Deletes all chunks except those from {@code from} up to, but excluding, {@code to}. */
    CompletionStage<Void> retain(long from, long to);

    /**
     * Refuses the changes that still wait for room in the log, so that their numbers can be reused.
     */
    @Override
    void close();
}
