// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Runs a storage engine on in-memory files and a fake clock, and simulates power losses and
 * restarts. Not thread-safe.
 */
public final class EngineHarness {
    private final StorageEngineProvider provider;
    private final Map<String, String> settings;
    private final long seed;
    private final VolatileFileLayer files;
    private final FakeClock clock = new FakeClock();
    private UnaryOperator<FileLayer> around = UnaryOperator.identity();
    private FakeScheduler scheduler = new FakeScheduler(clock);
    private TestMetrics metrics = new TestMetrics();
    private @Nullable OwnFiles own;

    /**
     * Creates a harness without opening the engine.
     *
     * @param settings the complete settings of the plugin; no defaults are added
     */
    public EngineHarness(
            StorageEngineProvider provider,
            Map<String, String> settings,
            long seed,
            VolatileFileLayer files) {
        this.provider = provider;
        this.settings = Map.copyOf(settings);
        this.seed = seed;
        this.files = files;
    }

    /** Wraps the file layer that the engine uses, so that a test can intercept file operations. */
    public EngineHarness through(UnaryOperator<FileLayer> layer) {
        around = layer;
        return this;
    }

    /**
     * Gives the engine a real directory in which it writes files directly. The directory exists
     * until {@link #dispose} is called.
     */
    public EngineHarness withOwnFiles() {
        own = new OwnFiles();
        return this;
    }

    /**
     * Simulates a process kill. If the engine writes files directly, also closes it and deletes its
     * directory.
     */
    public void dispose() {
        OwnFiles real = own;
        if (real != null) {
            real.delete();
            own = null;
        }
        kill();
    }

    /** Returns the simulated files that the engine uses. */
    public VolatileFileLayer files() {
        return files;
    }

    /** Returns the engine's clock. */
    public FakeClock clock() {
        return clock;
    }

    /** Returns the scheduler that holds the engine's background tasks. */
    public FakeScheduler scheduler() {
        return scheduler;
    }

    /** Returns the metrics that the engine has recorded since it was last opened. */
    public TestMetrics metrics() {
        return metrics;
    }

    /** Opens the engine on the current contents of the files. */
    public StorageEngine open() throws IOException {
        scheduler = new FakeScheduler(clock);
        OwnFiles real = own;
        FileLayer layer = real == null ? files : real.names(files);
        var context =
                TestStorageContext.over(around.apply(layer), settings, clock, scheduler, seed);
        metrics = context.metrics();
        if (real == null) {
            return provider.open(context);
        }
        StorageEngine engine = provider.open(context.in(real.directory()));
        real.usedBy(engine);
        return engine;
    }

    /**
     * Simulates a power loss. The caller must discard the open engine. Files that the engine writes
     * directly are left as they would be after {@link #kill}.
     */
    public void crash() {
        scheduler.clear();
        files.crash();
        killOwn();
    }

    /**
     * Simulates a power loss like {@link #crash()}, with control over which unforced data survives.
     */
    public void crash(Survival survival) {
        scheduler.clear();
        files.crash(survival);
        killOwn();
    }

    /** Simulates a kill of the process. Data that was passed to the operating system survives. */
    public void kill() {
        scheduler.clear();
        files.killProcess();
        killOwn();
    }

    private void killOwn() {
        OwnFiles real = own;
        if (real != null) {
            real.kill();
        }
    }
}
