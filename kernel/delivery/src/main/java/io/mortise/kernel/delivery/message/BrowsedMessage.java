// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A protocol-independent view of a stored message, for administrators and tools.
 *
 * @param address the address that the message was published to
 * @param key the record key, or null
 * @param value the record value, or null for a tombstone, which deletes the key in a compacted
 *     topic
 * @param headers the headers, without the broker's reserved headers
 * @param qos the QoS of the publish; 1 for protocols without QoS
 * @param expirySeconds the lifetime as published, or -1 if the message never expires
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record BrowsedMessage(
        int partition,
        long offset,
        long timestampMillis,
        String address,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers,
        int qos,
        boolean retained,
        long expirySeconds) {
    /** Returns the size of the value in bytes. */
    public int size() {
        return value == null ? 0 : value.length;
    }
}
