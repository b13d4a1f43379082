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

/** What the log of held messages adds up to, without their bytes. Used by one thread at a time. */
final class HeldState {
    final HeldIndex index;

    /** By key, the one that was used last at the end. */
    final LinkedHashMap<String, Source> sources = new LinkedHashMap<>();

    /** By key: those that a crash left under way. */
    final Map<String, Append> appends = new HashMap<>();

    HeldState(HeldIndex index) {
        this.index = index;
    }

    /**
     * The first offset of the log that is needed: decisions and appends lie behind their messages.
     *
     * @param end of the log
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
     * @throws IllegalArgumentException a later release wrote it
     */
    void replay(String key, @Nullable ByteBuf value, long offset) {
        switch (key.charAt(0)) {
            case HeldRecords.MESSAGE -> {
                if (value != null) {
                    int bytes = value.readableBytes();
                    index.add(HeldRecords.id(key), HeldRecords.envelope(value), bytes);
                } else if (index.find(HeldRecords.id(key)) instanceof Entry entry) {
                    index.remove(entry);
                }
            }
            case HeldRecords.DECISION -> {
                if (value != null && index.find(HeldRecords.id(key)) instanceof Entry entry) {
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
                            "a record is of kind '"
                                    + key.charAt(0)
                                    + "', which a later release wrote");
        }
    }
}
