// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Implemented by a {@link Protocol} that blocks its publishers before a disk is full, so that the
 * broker can raise the alarm {@code disk-full} while they are blocked.
 */
@ConsumerType
public interface DiskLimit {
    /**
     * Returns a message that says why publishers are blocked and what the operator can do, or null
     * if they are not blocked. May be called from any thread, and must not block.
     */
    @Nullable String diskShortage();
}
