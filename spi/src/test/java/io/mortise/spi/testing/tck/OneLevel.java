// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.tck;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mortise.spi.Durability;
import io.mortise.spi.storage.StorageEngine;

import java.io.IOException;

/** The engine fixture for a suite that runs at a single durability level. */
final class OneLevel {
    final Durability level;
    private final TestEnvironment world;
    private final boolean ownFiles;

    OneLevel(LogStorageTck kit, Durability level) {
        this.level = level;
        this.world = new TestEnvironment(kit, 1);
        this.ownFiles = kit.keepsOwnFiles();
    }

    /**
     * Opens an empty engine, and skips the test unless the engine declares the durability level.
     */
    StorageEngine openEmpty() throws IOException {
        StorageEngine opened = world.open().engine();
        assumeTrue(
                opened.durabilities().contains(level),
                () -> "the engine does not declare durability " + level);
        return opened;
    }

    void runAside() {
        world.harness.scheduler().runReady();
    }

    void deleteOwnFiles() {
        if (ownFiles) {
            world.close();
        }
    }
}
