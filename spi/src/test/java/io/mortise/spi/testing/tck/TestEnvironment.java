// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.tck;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.EngineHarness;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.Survival;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.UUID;

/** A test environment: an engine on its own simulated disk, into which a test can inject faults. */
final class TestEnvironment implements AutoCloseable {
    static final int EPOCH = 3;
    static final int EXTENT_BYTES = 10_000;

    final SimulatedFileLayer files;
    final EngineHarness harness;
    private final boolean ownFiles;
    private @Nullable StorageEngine engine;

    TestEnvironment(LogStorageTck kit, long seed) {
        files = new SimulatedFileLayer(seed);
        harness = new EngineHarness(kit.provider(), kit.settings(), seed, files);
        ownFiles = kit.keepsOwnFiles();
        if (ownFiles) {
            harness.withOwnFiles();
        }
    }

    /** Returns the log ID for a number. */
    static LogId id(int number) {
        return new LogId(TenantId.DEFAULT, new TopicId(new UUID(9, number)), number, number % 16);
    }

    TestEnvironment open() throws IOException {
        engine = null;
        engine = harness.open();
        return this;
    }

    StorageEngine engine() {
        StorageEngine opened = engine;
        if (opened == null) {
            throw new IllegalStateException("the engine is not open");
        }
        return opened;
    }

    boolean isOpen() {
        return engine != null;
    }

    /** Opens a log with small extents, so that tests cross extent boundaries. */
    LogStorage log(int number, Durability level) throws IOException {
        return engine().openLog(id(number), EPOCH, new LogConfig(level, EXTENT_BYTES, 0));
    }

    /** Ends a round: flushes and forces the engine, then runs its background tasks that are due. */
    void round() throws IOException {
        engine().flush();
        engine().force();
        harness.scheduler().runReady();
    }

    /** Simulates a power loss that discards all unforced data, then reopens the engine. */
    void crash() throws IOException {
        crash(Survival.NOTHING);
    }

    void crash(Survival survival) throws IOException {
        assumeFalse(
                ownFiles,
                "a power loss cannot be simulated for an engine that bypasses the simulated disk");
        harness.crash(survival);
        open();
    }

    /**
     * Simulates a process kill, then reopens the engine. Data that was passed to the operating
     * system survives.
     */
    void kill() throws IOException {
        harness.kill();
        open();
    }

    /** Closes the engine cleanly and reopens it, as an upgrade does. */
    void restart() throws IOException {
        engine().close();
        kill();
    }

    /** Discards the engine, regardless of its state. */
    @Override
    public void close() {
        harness.dispose();
    }
}
