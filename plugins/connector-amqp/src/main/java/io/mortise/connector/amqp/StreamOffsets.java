// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.Delivery;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourcePosition;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks the next offset of each stream for the lifetime of one connection. Not thread-safe. */
final class StreamOffsets {
    /** The name of the consumer argument and of the message header that hold a stream offset. */
    private static final String OFFSET = "x-stream-offset";

    private final Map<String, Long> next = new HashMap<>();
    private final Set<String> delivering = new HashSet<>();

    /**
     * Records the offset at which reading of a stream starts.
     *
     * @param position the committed position, or null to start at the oldest message
     * @return the arguments for the stream's consumer
     */
    Map<String, Object> begin(String stream, @Nullable String position) {
        if (position == null) {
            return fromOldest();
        }
        if (!position.matches("\\d{1,18}")) {
            throw refused(
                    "the position of stream " + stream + " is not a valid offset: " + position);
        }
        next.put(stream, Long.valueOf(position));
        return Map.of(OFFSET, Long.valueOf(position));
    }

    /** Returns the stream offset of a delivery, or -1 if it did not come from a stream. */
    static long of(Delivery delivery) {
        Map<String, Object> headers = delivery.getProperties().getHeaders();
        return headers != null && headers.get(OFFSET) instanceof Number offset
                ? offset.longValue()
                : -1;
    }

    /** Returns the offset that the next message of a stream should have, or -1 if it is unknown. */
    long expected(String stream) {
        return next.getOrDefault(stream, -1L);
    }

    /** Returns the arguments for a consumer that begins at the oldest message. */
    static Map<String, Object> fromOldest() {
        return Map.of(OFFSET, "first");
    }

    /**
     * Advances past a message and returns the position after it.
     *
     * @throws RetriableException if the stream redelivers messages
     * @throws RefusedException if the queue is not a stream, or not the stream that was read before
     */
    SourcePosition advance(String stream, Delivery delivery) throws RetriableException {
        long offset = of(delivery);
        if (offset < 0) {
            throw refused("queue " + stream + " is not a stream: remove the setting queue.type");
        }
        long expected = next.getOrDefault(stream, offset);
        boolean first = delivering.add(stream);
        if (offset < expected) {
            String what = "stream %s is at offset %d, not %d".formatted(stream, offset, expected);
            if (first) {
                throw refused(
                        what + ": if the stream was recreated, reset the connector's positions");
            }
            throw new RetriableException(what, null);
        }
        next.put(stream, offset + 1);
        return new SourcePosition(stream, Long.toString(offset + 1));
    }

    private static RefusedException refused(String message) {
        return new RefusedException(Reason.INVALID_CONFIG, message);
    }
}
