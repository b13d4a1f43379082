// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.ingest;

import io.mortise.kernel.record.PackId;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The object store as the place of a lane's packs, which are few and large. */
record StorePlace(PackStore store, LaneContext context) implements PackPlace {
    private static final int MAX_PUTS = 4;
    private static final int MAX_PACK_BYTES = 8 << 20;

    @Override
    public boolean isReady() {
        return store.isReady();
    }

    @Override
    public int maxPuts() {
        return MAX_PUTS;
    }

    @Override
    public int maxPackBytes() {
        return MAX_PACK_BYTES;
    }

    @Override
    public long lingerNanos(boolean idle) {
        return TimeUnit.MILLISECONDS.toNanos(context.config().flushMillis());
    }

    @Override
    public CompletionStage<PackId> put(byte[] content) {
        return new PackPut(content, store, context.scheduler()).start();
    }

    @Override
    public void failed(String why) {
        store.failed(why);
    }
}
