// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.held.HeldRecords.Append;
import io.mortise.kernel.held.HeldRecords.Source;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The state that results from the log of held messages, without message contents. Not thread-safe.
 */
final class HeldState {
    final HeldIndex index;

    /** The deduplication sources by key, least recently used first. */
    final LinkedHashMap<String, Source> sources = new LinkedHashMap<>();

    /** The appends that a crash interrupted, by key. */
    final Map<String, Append> appends = new HashMap<>();

    HeldState(HeldIndex index) {
        this.index = index;
    }

    /**
     * Returns the first offset of the log that is still needed. Decision and append records always
     * follow their messages, so they need not be considered.
     *
     * @param end the end offset of the log
     */
    long firstNeeded(long end) {
        long first = index.firstId(end);
        return sources.isEmpty()
                ? first
                : Math.min(first, sources.firstEntry().getValue().offset());
    }

    /**
     * Applies a record of the log.
     *
     * @throws IllegalArgumentException if the record was written by a later release
     */
    void replay(String key, @Nullable ByteBuf value, long offset) {
        switch (key.charAt(0)) {
            case HeldRecords.MESSAGE -> {
                long id = HeldRecords.id(key);
                Entry deleted = value == null ? index.find(id) : null;
                if (value != null) {
                    int bytes = value.readableBytes();
                    index.add(id, HeldRecords.envelope(value), bytes);
                } else if (deleted != null) {
                    index.remove(deleted);
                }
            }
            case HeldRecords.DECISION -> {
                Entry entry = index.find(HeldRecords.id(key));
                if (entry != null && value != null) {
                    index.decide(entry, HeldRecords.decision(value));
                }
            }
            case HeldRecords.APPEND ->
                    appends.compute(
                            key, (_, _) -> value == null ? null : HeldRecords.append(value));
            case HeldRecords.SOURCE -> {
                sources.remove(key);
                if (value != null) {
                    sources.put(key, HeldRecords.source(value, offset));
                }
            }
            default ->
                    throw new IllegalArgumentException(
                            "a record has type '"
                                    + key.charAt(0)
                                    + "', which requires a later release of Mortise");
        }
    }
}
