// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import java.io.IOException;

/** Provides the storage engine {@code rocksdb}. */
public final class RocksStorageProvider implements StorageEngineProvider {
    @Override
    public String name() {
        return "rocksdb";
    }

    /**
     * Opens the engine. If it has never been used, this reads no data and does not load the native
     * library.
     */
    @Override
    public boolean isSelfContained() {
        return true;
    }

    @Override
    public StorageEngine open(StorageContext context) throws IOException {
        var engine =
                new RocksEngine(
                        new DatabaseFiles(context),
                        RocksSettings.of(context),
                        context.clock(),
                        context.metrics());
        try {
            engine.start(context.scheduler());
        } catch (IOException | RuntimeException failure) {
            engine.close();
            throw failure;
        }
        return engine;
    }
}
