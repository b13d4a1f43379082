// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.trace;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the broker's spans. {@link #samples} and {@link #record} are called concurrently on
 * event loops, and may still be called shortly after {@link #close}. They must not block, throw
 * exceptions, or leave values in thread-local variables.
 */
@ConsumerType
public interface Tracer extends AutoCloseable {
    /**
     * Returns true if a message should get a span.
     *
     * @param traceparent the message's header as it was received, which may be malformed, or null
     *     for a message that is being published without one
     */
    boolean samples(@Nullable String traceparent);

    /**
     * Records a finished span. If the tracer has no capacity for the span, it drops and counts it.
     */
    void record(MessageSpan span);

    /** Exports the remaining spans, for at most a few seconds, and stops the tracer. */
    @Override
    void close();
}
