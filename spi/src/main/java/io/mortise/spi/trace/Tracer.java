// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.trace;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Takes the broker's spans. {@link #samples} and {@link #record} are called on event loops, several
 * at once, and perhaps for a moment after {@link #close}: they must not block, throw, or leave
 * anything in a thread local.
 */
@ConsumerType
public interface Tracer extends AutoCloseable {
    /**
     * Whether a message gets a span.
     *
     * @param traceparent its header as it came, perhaps malformed; null if a message that is
     *     published has none
     */
    boolean samples(@Nullable String traceparent);

    /** Takes a span that has ended. What there is no room for is dropped, and counted. */
    void record(MessageSpan span);

    /** Exports what is left, for a few seconds at most, and ends. */
    @Override
    void close();
}
