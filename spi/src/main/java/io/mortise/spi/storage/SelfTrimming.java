// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import io.mortise.spi.LogId;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * An optional capability of a {@link StorageEngine}: freeing space on its own by deleting the
 * oldest batches of logs. The engine does not ask the kernel first, so retention holds do not
 * protect these batches. A read of a deleted offset fails as out of range, as it does after
 * retention.
 */
@ConsumerType
public interface SelfTrimming {
    /** Sets the listener for deletions. Called once, before the first log is opened. */
    void onTrim(TrimListener listener);

    /** A listener for batches that the engine has deleted on its own. */
    @ProviderType
    interface TrimListener {
        /**
         * Reports that an open log now starts at {@code startOffset}. The engine must call this on
         * its writer thread without holding a lock, before the append that needed the space
         * returns. This method returns immediately.
         */
        void trimmed(LogId log, long startOffset);
    }
}
