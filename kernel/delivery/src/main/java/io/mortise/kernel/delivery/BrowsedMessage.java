// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A message of a log as people and tools see it, whichever protocol it came by.
 *
 * @param address where it was published to
 * @param key of the record; null if it has none
 * @param value null if it has none: it deletes its key where the topic is compacted
 * @param headers without the broker's own
 * @param qos that it was published at; 1 for protocols that have none
 * @param expirySeconds lifetime as published; -1 for ever
 */
@SuppressWarnings("ArrayRecordComponent") // handed through, never compared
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
    /** Bytes of the value. */
    int size() {
        return value == null ? 0 : value.length;
    }
}
