// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import io.mortise.spi.runtime.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.TimeUnit;

/** Logs why the service could not verify a login, at most once a minute. Thread-safe. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String host;
    private final Clock clock;
    private long nextWarningNanos;

    /** Only the host of the URL is logged, because its path or query may hold a secret. */
    FailureLog(URI url, Clock clock) {
        this.host = url.getHost();
        this.clock = clock;
        this.nextWarningNanos = clock.nanoTime();
    }

    synchronized void warn(IOException failure) {
        long now = clock.nanoTime();
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + PAUSE_NANOS;
            LOG.warn(
                    "The authentication service at {} cannot verify a login, which is refused: {}."
                            + " Further failures are not logged for a minute.",
                    host,
                    failure.toString());
        }
    }
}
