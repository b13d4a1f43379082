// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.Registration;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectInspector;
import io.mortise.spi.tiered.RemoteLog;
import io.mortise.spi.tiered.Tier;
import io.mortise.spi.tiered.TierProvider;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Provides the {@link Tier}. */
public final class TieredStorageProvider implements TierProvider {
    private final TierSizes sizes;

    public TieredStorageProvider() {
        this(TierSizes.defaults());
    }

    public TieredStorageProvider(TierSizes sizes) {
        this.sizes = sizes;
    }

    @Override
    public Tier open(StorageContext context, ObjectStore store) throws IOException {
        long cacheBytes = context.config().integer("cacheBytes");
        if (cacheBytes < 0) {
            throw new IllegalArgumentException("cacheBytes must not be negative");
        }
        var disk = new DiskCache(context.files(), cacheBytes);
        var files = new ObjectFiles(store, context, sizes);
        return new OpenTier(
                files,
                new StoredObjects(store, files, context.scheduler()),
                new Blocks(store, disk, context, sizes),
                sizes.objectBytes(),
                context.scheduler().repeat(disk::shrink, TimeUnit.SECONDS.toNanos(1)));
    }

    private record OpenTier(
            ObjectFiles files,
            ObjectInspector inspector,
            Blocks blocks,
            int objectBytes,
            Registration shrinking)
            implements Tier {
        @Override
        public RemoteLog log(String prefix, Manifest manifest, long start, long version) {
            return new ObjectLog(prefix, manifest, start, version, files, blocks);
        }

        @Override
        public void close() {
            shrinking.close();
        }
    }
}
