// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.read;

import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.spi.broker.Partition;

/**
 * The storage that a read may wait for. Each has limits of its own, so that one that does not
 * answer delays no read from another.
 */
public enum ReadSource {
    DISK,
    STORE,
    GROUPS;

    public static ReadSource of(Partition log, long offset) {
        if (!log.mayReadRemotely(offset)) {
            return DISK;
        }
        return offset >= log.localStartOffset() && WritePath.of(log.topic()) == WritePath.JOURNAL
                ? GROUPS
                : STORE;
    }
}
