// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Implemented by a {@link Protocol} that stops its publishers before a disk is full, so that the
 * broker can raise the alarm {@code disk-full} meanwhile.
 */
@ConsumerType
public interface DiskLimit {
    /**
     * Returns why publishers wait and what the operator can do, or null if they do not wait. May be
     * called on any thread, and must not block.
     */
    @Nullable String diskShortage();
}
