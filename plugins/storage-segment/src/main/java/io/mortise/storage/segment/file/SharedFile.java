// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.runtime.StorageFile;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A reference-counted open file. The last release closes it, whether or not the file has been
 * deleted.
 */
public final class SharedFile {
    private final StorageFile file;
    private final AtomicInteger users = new AtomicInteger(1);

    /** Wraps a file. The caller holds the first reference. */
    public SharedFile(StorageFile file) {
        this.file = file;
    }

    /** Returns the file, which may be used only between {@link #retain} and {@link #release}. */
    public StorageFile file() {
        return file;
    }

    /** Adds a reference. The caller must ensure that at least one reference still exists. */
    public SharedFile retain() {
        users.incrementAndGet();
        return this;
    }

    /** Returns true if only the creator's reference exists. */
    public boolean unshared() {
        return users.get() == 1;
    }

    /** Releases a reference, and closes the file if it was the last one. */
    public void release() {
        if (users.decrementAndGet() == 0) {
            try {
                file.close();
            } catch (IOException ignored) {
                // All data that had to be durable was forced earlier, and the file is no longer
                // used.
            }
        }
    }
}
