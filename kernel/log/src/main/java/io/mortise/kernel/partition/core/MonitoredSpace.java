// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.core;

import io.mortise.spi.storage.KeyValueBatch;
import io.mortise.spi.storage.KeyValueSpace;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Reports the failures of a key-value space to its engine's guard, which raises an alarm. */
record MonitoredSpace(KeyValueSpace space, DiskGuard guard) implements KeyValueSpace {
    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        try {
            return space.get(key);
        } catch (IOException failure) {
            throw reported(failure);
        }
    }

    @Override
    public void write(KeyValueBatch batch) throws IOException {
        try {
            space.write(batch);
        } catch (IOException failure) {
            throw reported(failure);
        }
    }

    @Override
    public Snapshot snapshot() throws IOException {
        try {
            return space.snapshot();
        } catch (IOException failure) {
            throw reported(failure);
        }
    }

    private IOException reported(IOException failure) {
        guard.spaceFailed(failure);
        return failure;
    }

    @Override
    public void close() throws IOException {
        space.close();
    }
}
