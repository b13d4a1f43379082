// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.trace;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Tracing.Peer;

import org.jspecify.annotations.Nullable;

/**
 * One thing that the broker did with one message. No text of a client in it has more than {@link
 * #MAX_CHARS} characters.
 *
 * @param startNanos by the broker's {@link io.mortise.spi.runtime.Clock#nanoTime}
 * @param endNanos likewise
 * @param refusal why it failed; null if it did not
 */
public record MessageSpan(
        Kind kind,
        Peer peer,
        TracedMessage message,
        long startNanos,
        long endNanos,
        @Nullable Refusal refusal) {
    /** As much as W3C Trace Context, 3.3.1.5, asks to pass on of {@code tracestate}. */
    public static final int MAX_CHARS = 512;

    /** What was done. */
    public enum Kind {
        /** From the arrival of a message until it is as durable as its publisher asked. */
        PUBLISH,
        /** The moment at which it is written for a consumer. */
        DELIVER,
        /** The same for a consumer that may have had it before. */
        REDELIVER
    }

    /**
     * What a span says of its message.
     *
     * @param traceparent its header; null if it has none
     * @param tracestate likewise
     * @param address with all its levels; null if the protocol knows none
     * @param queue that it was delivered from, or null
     * @param partition -1 if the protocol does not know it
     * @param offset -1 likewise
     */
    public record TracedMessage(
            @Nullable String traceparent,
            @Nullable String tracestate,
            String topic,
            @Nullable String address,
            @Nullable String queue,
            int partition,
            long offset,
            int bodyBytes) {}
}
