// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import org.osgi.annotation.versioning.ProviderType;

/** A source of time. Methods may be called from any thread. */
@ProviderType
public interface Clock {
    /**
     * Returns the wall-clock time in milliseconds since 1970-01-01T00:00Z. It may jump forwards or
     * backwards.
     */
    long wallMillis();

    /** Returns monotonic nanoseconds from an arbitrary origin, for measuring durations. */
    long nanoTime();
}
