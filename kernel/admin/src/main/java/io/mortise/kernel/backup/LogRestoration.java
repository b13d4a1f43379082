// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.partition.engine.ContiguousAppends;
import io.mortise.kernel.partition.engine.GenerationFile;
import io.mortise.spi.Durability;
import io.mortise.spi.RefusedException;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Writes the logs of a backup to storage engines and preserves their offsets. Not thread-safe;
 * blocks.
 */
public final class LogRestoration implements BackupVisitor {
    private static final int FORCE_BYTES = 16 << 20;

    /** Chooses the engine of each restored log. */
    @FunctionalInterface
    public interface Engines {
        /**
         * Returns the engine that will store a log. Called once for each log.
         *
         * @throws RefusedException if the log's engine is not available
         */
        StorageEngine place(BackedUpLog log) throws IOException;
    }

    private final Engines engines;
    private final FileLayer states;
    private final Predicate<BackedUpLog> wanted;
    private @Nullable BackedUpLog log;
    private @Nullable StorageEngine engine;
    private @Nullable LogStorage storage;
    private long unforced;

    /**
     * Creates a visitor that restores logs.
     *
     * @param states the directory of the partitions' state files
     * @param wanted selects the logs whose topics are in the metadata
     */
    public LogRestoration(Engines engines, FileLayer states, Predicate<BackedUpLog> wanted) {
        this.engines = engines;
        this.states = states;
        this.wanted = wanted;
    }

    @Override
    public void log(BackedUpLog begun) throws IOException {
        log = wanted.test(begun) ? begun : null;
        engine = log == null ? null : engines.place(begun);
    }

    @Override
    public void batches(ByteBuffer batches) throws IOException {
        if (log == null || !batches.hasRemaining()) {
            return;
        }
        int at = batches.position();
        ContiguousAppends.append(
                opened(BatchHeader.baseOffset(batches, at), BatchHeader.leaderEpoch(batches, at)),
                batches);
        unforced += batches.remaining();
        if (unforced >= FORCE_BYTES) {
            force();
        }
    }

    private LogStorage opened(long base, int epoch) throws IOException {
        LogStorage open = storage;
        if (open == null) {
            BackedUpLog begun = begun();
            StorageEngine target = target();
            boolean disk = target.durabilities().contains(Durability.DISK);
            Durability level = disk ? Durability.DISK : Durability.OS;
            long start = Math.min(base, begun.startOffset());
            var config = new LogConfig(level, begun.extentBytes(), start);
            open = target.openLog(begun.id(), epoch, config);
            storage = open;
        }
        return open;
    }

    private BackedUpLog begun() {
        if (log == null) {
            throw new IllegalStateException("no log is being restored");
        }
        return log;
    }

    private StorageEngine target() {
        if (engine == null) {
            throw new IllegalStateException("no log is being restored");
        }
        return engine;
    }

    private void force() throws IOException {
        target().flush();
        target().force();
        unforced = 0;
    }

    @Override
    public void logEnd() throws IOException {
        BackedUpLog ended = log;
        if (ended == null) {
            return;
        }
        LogStorage open = opened(ended.startOffset(), ended.leaderEpoch());
        ContiguousAppends.fill(open, ended.endOffset(), ended.leaderEpoch());
        force();
        if (open.startOffset() < ended.startOffset()) {
            open.advanceStart(ended.startOffset());
        }
        storage = null;
        open.close();
        if (ended.id().generation() > 0) {
            new GenerationFile(states, ended.id())
                    .writeOnly(ended.id(), ended.engine(), ended.startOffset());
        }
    }
}
