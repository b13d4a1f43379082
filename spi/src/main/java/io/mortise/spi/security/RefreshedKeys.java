// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/** An optional ability of an {@link Authenticator} that reloads its keys from another source. */
@ConsumerType
public interface RefreshedKeys {
    /**
     * Returns true if the last attempt to load the keys failed, which raises the alarm {@code
     * keys-stale}. May be called from any thread, and must not block.
     */
    boolean hasStaleKeys();
}
