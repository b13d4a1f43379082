// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A record that a source produces for a topic. The broker takes ownership of the arrays.
 *
 * @param partition the partition of the topic, or -1 to choose it by the key, as for any other
 *     publisher
 * @param timestampMillis the timestamp in milliseconds since the Unix epoch, or -1 to use the time
 *     of the append
 * @param key the key, or null if the record has none
 * @param value the value, or null for a tombstone
 * @param position the source position to commit together with the record, or null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
public record SourceRecord(
        String topic,
        int partition,
        long timestampMillis,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers,
        @Nullable SourcePosition position) {}
