// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.trace;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Tracing.Peer;

import org.jspecify.annotations.Nullable;

/**
 * A span for one operation of the broker on one message. Every string in it that came from a client
 * has at most {@link #MAX_CHARS} characters.
 *
 * @param startNanos the start time according to the broker's {@link
 *     io.mortise.spi.runtime.Clock#nanoTime}
 * @param endNanos the end time according to the same clock
 * @param refusal the reason why the operation failed, or null if it succeeded
 */
public record MessageSpan(
        Kind kind,
        Peer peer,
        TracedMessage message,
        long startNanos,
        long endNanos,
        @Nullable Refusal refusal) {
    /**
     * The maximum length of a client's string. This is the length of {@code tracestate} that W3C
     * Trace Context, section 3.3.1.5, asks implementations to propagate.
     */
    public static final int MAX_CHARS = 512;

    /** The operation that a span describes. */
    public enum Kind {
        /**
         * The time from the arrival of a message until it is as durable as its publisher requested.
         */
        PUBLISH,
        /** The instant at which a message is written to a consumer. */
        DELIVER,
        /**
         * The instant at which a message is written to a consumer that may have received it before.
         */
        REDELIVER
    }

    /**
     * The attributes of the message in a span.
     *
     * @param traceparent the message's {@code traceparent} header, or null if it has none
     * @param tracestate the message's {@code tracestate} header, or null if it has none
     * @param address the complete address, or null if the protocol has no addresses
     * @param queue the queue from which the message was delivered, or null
     * @param partition the partition, or -1 if the protocol does not know it
     * @param offset the offset, or -1 if the protocol does not know it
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
