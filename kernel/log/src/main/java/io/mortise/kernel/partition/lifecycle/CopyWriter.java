// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.ContiguousAppends;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.StorageEngine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Writes the batches that a node copies from another one directly to the storage engine. It either
 * continues the local log or rebuilds it. No log of the node is open meanwhile, so the engines'
 * writer threads are idle. Not thread-safe; the methods may block.
 */
public final class CopyWriter implements AutoCloseable {
    private static final int FORCE_BYTES = 16 << 20;

    /** The start offset and the state file of the log from which a replica is rebuilt. */
    private record Rebuild(long startOffset, ByteBuffer state) {}

    private final Generations generations;
    private final PartitionSettings settings;
    private final StateFile stateFile;
    private final RebuildMarker marker;
    private final LogControl.Listener listener;
    private final int baseEpoch;

    /** Null if the local log is invalid, and from {@link #discard} until the first append. */
    private @Nullable GenerationChain log;

    private @Nullable Rebuild rebuild;
    private int lastEpoch;
    private long unforcedBytes;

    /** Opens the local log, unless it is invalid. */
    CopyWriter(
            PartitionInfo info,
            PartitionContext context,
            Generations generations,
            int baseEpoch,
            LogControl.Listener listener)
            throws IOException {
        this.generations = generations;
        this.settings = PartitionSettings.of(info.topic());
        this.stateFile = new StateFile(context.files(), info.logId());
        this.marker = new RebuildMarker(context.files(), info.logId());
        this.listener = listener;
        this.baseEpoch = baseEpoch;
        this.lastEpoch = baseEpoch;
        boolean inMemory = generations.isInMemory(settings);
        this.log =
                marker.exists() || generations.isOnAbandonedEngine(settings) ? null : openIfValid();
        if (log == null && inMemory) {
            this.log = generations.recreate(settings, baseEpoch, 0);
        }
    }

    private @Nullable GenerationChain openIfValid() throws IOException {
        PartitionState saved = stateFile.read();
        GenerationChain opened;
        try {
            opened = generations.open(settings, baseEpoch);
        } catch (IOException e) {
            if (e.getCause() instanceof CorruptLogException) {
                return null;
            }
            throw e;
        }
        // A new node must not fill an engine that the topic has left.
        boolean emptyOnOldEngine = opened.endOffset() == 0 && Generations.behind(opened, settings);
        if (emptyOnOldEngine
                || (saved != null && saved.offset() > opened.endOffset() && !isInMemory(opened))) {
            opened.close();
            return null;
        }
        return opened;
    }

    private static boolean isInMemory(GenerationChain chain) {
        return Generations.isNonPersistent(chain.active().engine());
    }

    /** Returns the offset that the body of a state file covers, or 0 if the body is empty. */
    public static long offsetOfState(ByteBuffer state) {
        return state.hasRemaining() ? state.getLong(state.position()) : 0;
    }

    /**
     * Returns true if the log is stored in memory. Such a log restarts empty, and needs no copy.
     */
    public boolean isInMemory() {
        return log != null && isInMemory(log);
    }

    /** Returns true if the local log cannot be continued, because it has lost records or files. */
    public boolean mustRebuild() {
        return log == null && rebuild == null;
    }

    /** Returns the offset of the next record to copy. Not defined if {@link #mustRebuild}. */
    public long endOffset() {
        return log == null ? Objects.requireNonNull(rebuild).startOffset() : log.endOffset();
    }

    /** Deletes the records below a start offset that the cluster has committed. */
    public void deleteBelow(long offset) throws IOException {
        GenerationChain open = log;
        if (open == null || Math.min(offset, open.endOffset()) <= open.startOffset()) {
            return;
        }
        long start = Math.min(offset, open.endOffset());
        generations.drop(open, start);
        open.advanceStart(start);
    }

    /**
     * Gives the local log up. It is replaced at the next append.
     *
     * @param state the body of the other log's state file, which is empty if there is none
     */
    public void discard(long startOffset, ByteBuffer state) throws IOException {
        close();
        rebuild = new Rebuild(startOffset, state);
        lastEpoch = baseEpoch;
    }

    /**
     * Appends batches.
     *
     * @param nextOffset the offset after the batches and any gap that follows them
     */
    public void append(ByteBuffer batches, long nextOffset) throws IOException {
        // The start offset may be within the first batch.
        GenerationChain open =
                opened(
                        batches.hasRemaining()
                                ? BatchHeader.baseOffset(batches, batches.position())
                                : nextOffset);
        ContiguousAppends.append(open, batches);
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeInBytes(batches, at)) {
            lastEpoch = BatchHeader.leaderEpoch(batches, at);
        }
        ContiguousAppends.fill(open, nextOffset, lastEpoch);
        unforcedBytes += batches.remaining();
        if (unforcedBytes >= FORCE_BYTES) {
            force(open);
        }
    }

    private GenerationChain opened(long firstOffset) throws IOException {
        if (log == null) {
            long start = Math.min(firstOffset, endOffset());
            marker.create();
            listener.deleted();
            log = generations.recreate(settings, baseEpoch, start);
        }
        return log;
    }

    private void force(GenerationChain open) throws IOException {
        StorageEngine engine = open.active().engine().engine();
        engine.flush();
        engine.force();
        unforcedBytes = 0;
    }

    /** Makes the log durable and valid. */
    public void finish() throws IOException {
        GenerationChain open = opened(Long.MAX_VALUE);
        force(open);
        if (rebuild != null) {
            open.advanceStart(rebuild.startOffset());
            byte[] state = new byte[rebuild.state().remaining()];
            rebuild.state().duplicate().get(state);
            if (state.length == 0) {
                stateFile.delete();
            } else {
                stateFile.write(state);
            }
            marker.delete();
        }
    }

    @Override
    public void close() throws IOException {
        GenerationChain open = log;
        log = null;
        if (open != null) {
            open.close();
        }
    }
}
