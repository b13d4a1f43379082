// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.held.HeldRecords.Append;
import io.mortise.kernel.held.HeldRecords.Source;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** What the log of held messages adds up to, without their bytes. Used by one thread at a time. */
final class HeldState {
    /** In the order of their ids. */
    final LinkedHashMap<Long, Entry> entries = new LinkedHashMap<>();

    /** By key, the one that was used last at the end. */
    final LinkedHashMap<String, Source> sources = new LinkedHashMap<>();

    /** By key: those that a crash left under way. */
    final Map<String, Append> appends = new HashMap<>();

    /** So that entries share them. */
    private final Map<String, String> owners = new HashMap<>();

    private final Map<PartitionKey, PartitionKey> partitions = new HashMap<>();

    Entry add(long id, Stored stored, int bytes) {
        var entry =
                new Entry(
                        id,
                        owners.computeIfAbsent(stored.owner(), Function.identity()),
                        partitions.computeIfAbsent(stored.partition(), Function.identity()),
                        bytes,
                        stored.message());
        entries.put(id, entry);
        return entry;
    }

    /**
     * The first offset of the log that is needed: decisions and appends lie behind their messages.
     *
     * @param end of the log
     */
    long firstNeeded(long end) {
        long first = entries.isEmpty() ? end : entries.firstEntry().getKey();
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
                if (value == null) {
                    entries.remove(HeldRecords.id(key));
                } else {
                    int bytes = value.readableBytes();
                    add(HeldRecords.id(key), HeldRecords.stored(value), bytes);
                }
            }
            case HeldRecords.DECISION -> {
                Entry entry = entries.get(HeldRecords.id(key));
                if (entry != null && value != null) {
                    entry.dueMillis = HeldRecords.decision(value);
                    entry.decided = true;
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
