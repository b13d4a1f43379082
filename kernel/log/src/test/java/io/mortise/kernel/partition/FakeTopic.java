// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.settings.GenerationalTopic;
import io.mortise.spi.Durability;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.testing.stubs.TopicStub;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A topic whose settings are controlled by the test. */
final class FakeTopic implements GenerationalTopic, TopicStub {
    private static final Map<String, String> DEFAULTS =
            Map.ofEntries(
                    Map.entry("storage.engine", "fake"),
                    Map.entry("max.message.bytes", "1048588"),
                    Map.entry("message.timestamp.type", "CreateTime"),
                    Map.entry("message.timestamp.after.max.ms", "3600000"),
                    Map.entry("retention.ms", "-1"),
                    Map.entry("retention.bytes", "-1"),
                    Map.entry("retention.records", "-1"),
                    Map.entry("segment.bytes", "1048576"),
                    Map.entry("segment.ms", "604800000"),
                    Map.entry("cleanup.policy", "delete"),
                    Map.entry("min.cleanable.dirty.ratio", "0.5"),
                    Map.entry("min.compaction.lag.ms", "0"),
                    Map.entry("max.compaction.lag.ms", "9223372036854775807"),
                    Map.entry("delete.retention.ms", "86400000"));

    private final Map<String, String> configs = new ConcurrentHashMap<>();
    volatile Durability durability = Durability.DISK;
    volatile boolean internal;

    /** The configs that count as defaults although the test has set them. */
    final Set<String> defaulted = ConcurrentHashMap.newKeySet();

    private volatile boolean movesRecords;

    /** What it has of partitions. */
    volatile @Nullable Partition led;

    /** Engines after the first. */
    private final List<String> engines = new CopyOnWriteArrayList<>();

    FakeTopic with(String key, String value) {
        configs.put(key, value);
        return this;
    }

    FakeTopic with(Durability level) {
        durability = level;
        return this;
    }

    /** Begins a generation on that engine. */
    FakeTopic movesTo(String engine) {
        movesRecords = false;
        engines.add(engine);
        return this;
    }

    /** Has the existing records moved to the current engine. */
    FakeTopic withRecords() {
        movesRecords = true;
        return this;
    }

    @Override
    public boolean movesRecords() {
        return movesRecords;
    }

    @Override
    public int generation() {
        return engines.size();
    }

    @Override
    public int firstGeneration(int partition) {
        return 0;
    }

    @Override
    public String engineOf(int generation) {
        return generation == 0 ? config("storage.engine") : engines.get(generation - 1);
    }

    @Override
    public boolean chosen(String key) {
        return configs.containsKey(key) && !defaulted.contains(key);
    }

    @Override
    public TenantId tenant() {
        return TenantId.DEFAULT;
    }

    @Override
    public TopicId id() {
        return new TopicId(new UUID(0, 7));
    }

    @Override
    public String name() {
        return "factory";
    }

    @Override
    public boolean internal() {
        return internal;
    }

    @Override
    public int partitionCount() {
        return 16;
    }

    @Override
    public @Nullable Partition partition(int index) {
        return led;
    }

    @Override
    public Durability durability() {
        return durability;
    }

    @Override
    public Map<String, String> configs() {
        return configs;
    }

    @Override
    public String config(String key) {
        String value = configs.get(key);
        if (value == null) {
            value = DEFAULTS.get(key);
        }
        if (value == null) {
            throw new IllegalArgumentException(key);
        }
        return value;
    }
}
