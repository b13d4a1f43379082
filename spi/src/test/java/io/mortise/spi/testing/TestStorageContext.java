// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.StorageContext;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;

/**
 * The context that is passed to a storage engine under test.
 *
 * @param settings the complete configuration of the engine; no defaults are added
 */
public record TestStorageContext(
        FileLayer files,
        Map<String, String> settings,
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        TestMetrics metrics,
        Optional<Path> directory)
        implements StorageContext {

    /** Creates a context whose files are not backed by a real directory. */
    public TestStorageContext(
            FileLayer files,
            Map<String, String> settings,
            Clock clock,
            Scheduler scheduler,
            RandomGenerator random,
            TestMetrics metrics) {
        this(files, settings, clock, scheduler, random, metrics, Optional.empty());
    }

    /**
     * Returns a copy of this context with a real directory, for engines that write files directly.
     */
    public TestStorageContext in(Path where) {
        return new TestStorageContext(
                files, settings, clock, scheduler, random, metrics, Optional.of(where));
    }

    /** Creates a context with the given files, a fake clock and a fake scheduler. */
    public static TestStorageContext over(
            FileLayer files,
            Map<String, String> settings,
            FakeClock clock,
            FakeScheduler scheduler,
            long seed) {
        return new TestStorageContext(
                files, Map.copyOf(settings), clock, scheduler, new Random(seed), new TestMetrics());
    }

    @Override
    public String pluginId() {
        return "engine-under-test";
    }

    @Override
    public PluginConfig config() {
        return new PluginConfig(settings);
    }
}
