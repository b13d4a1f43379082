// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A decoded record that is passed to a sink. The sink may keep the arrays but must not modify them.
 *
 * @param origin the topic to which the record originally belongs. It equals {@code topic} except
 *     for a replayed dead letter, whose {@code topic}, {@code partition} and {@code offset} give
 *     its current location
 * @param key the key, or null if the record has none
 * @param value the value, or null for a tombstone
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
public record SinkRecord(
        String origin,
        String topic,
        int partition,
        long offset,
        long timestampMillis,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers) {}
