// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.memory;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.storage.AppendLimits;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.storage.KeyValueSpaces;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.SelfTrimming;
import io.mortise.spi.storage.StorageEngine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A storage engine that keeps logs and key-value spaces in memory until it is closed. */
final class MemoryEngine implements StorageEngine, KeyValueSpaces, SelfTrimming, AppendLimits {
    private static final Pattern SPACE = Pattern.compile("[a-z0-9._-]{1,200}");

    private final Map<LogId, MemoryLog> logs = new ConcurrentHashMap<>();
    private final Map<String, MemorySpace> spaces = new ConcurrentHashMap<>();
    private final MemoryBudget budget;
    private final boolean dropOldest;
    private final Metrics.Counter dropped;
    private final Registration usedGauge;
    private volatile boolean kernelEnforcesLimit;
    private TrimListener listener = (log, start) -> {};

    /**
     * The logs that were trimmed since the listener was last notified. Used only by the writer
     * thread.
     */
    private final Set<MemoryLog> trimmed = new LinkedHashSet<>();

    MemoryEngine(long maxBytes, boolean dropOldest, Metrics metrics) {
        this.dropOldest = dropOldest;
        dropped =
                metrics.counter(
                        "mortise_storage_memory_dropped_bytes_total",
                        "Bytes dropped from the start of logs to make room (whenFull drop-oldest)");
        budget = new MemoryBudget(maxBytes);
        usedGauge =
                metrics.gauge(
                        "mortise_storage_memory_used_bytes",
                        "Memory used by all logs and key-value spaces of the memory engine,"
                                + " including open slices",
                        budget::usedBytes);
    }

    @Override
    public Set<Durability> durabilities() {
        return Set.of(Durability.MEMORY);
    }

    @Override
    public List<LogId> logs() {
        return List.copyOf(logs.keySet());
    }

    @Override
    public LogStorage openLog(LogId id, int leaderEpoch, LogConfig config) {
        requireMemory(id.toString(), config);
        MemoryLog log =
                logs.computeIfAbsent(
                        id, key -> new MemoryLog(this, key, budget, config.startOffset()));
        log.open(leaderEpoch, config);
        return log;
    }

    /**
     * Reserves memory for a log. With {@code drop-oldest}, makes room by dropping the oldest blocks
     * of the largest log. Called on the writer thread under the log's lock; no other thread holds
     * the locks of two logs.
     */
    void take(MemoryLog log, int bytes) throws IOException {
        while (!budget.tryTake(bytes)) {
            if (!dropOldest || !dropOldest()) {
                if (kernelEnforcesLimit) {
                    budget.overdraw(bytes);
                } else {
                    budget.take(log.where(), bytes); // throws an exception that explains the limit
                }
                return;
            }
        }
    }

    @Override
    public void enforceBeforeAppend() {
        kernelEnforcesLimit = true;
    }

    @Override
    public @Nullable String refusal(int batchBytes, long pendingBytes) {
        if (batchBytes > budget.maxBytes()) {
            return "a batch of %d bytes exceeds the memory engine's maxBytes of %d"
                    .formatted(batchBytes, budget.maxBytes());
        }
        return dropOldest || budget.usedBytes() + pendingBytes + batchBytes <= budget.maxBytes()
                ? null
                : "the memory engine has reached its maxBytes of "
                        + budget.maxBytes()
                        + "; raise maxBytes, delete unneeded data, or set whenFull to drop-oldest";
    }

    private boolean dropOldest() {
        MemoryLog largest = null;
        long most = 0;
        for (MemoryLog log : logs.values()) {
            long bytes = log.droppableBytes();
            if (bytes > most) {
                largest = log;
                most = bytes;
            }
        }
        if (largest != null) {
            dropped.add(largest.dropOldest());
            trimmed.add(largest);
        }
        return largest != null;
    }

    @Override
    public void onTrim(TrimListener told) {
        listener = told;
    }

    /** Notifies the listener of the trimmed logs. Called on the writer thread without a lock. */
    void notifyTrimmed() {
        if (!trimmed.isEmpty()) {
            for (MemoryLog log : trimmed) {
                listener.trimmed(log.id(), log.startOffset());
            }
            trimmed.clear();
        }
    }

    static void requireMemory(String log, LogConfig config) {
        if (config.durability() != Durability.MEMORY) {
            throw new IllegalArgumentException(
                    "log "
                            + log
                            + " requests durability "
                            + config.durability()
                            + ", but the memory engine supports only MEMORY");
        }
    }

    @Override
    public void deleteLog(LogId id) {
        MemoryLog log = logs.get(id);
        if (log != null) {
            log.delete();
            logs.remove(id, log);
        }
    }

    /** Does nothing, because appends are not buffered. */
    @Override
    public void flush() {}

    /** Does nothing, because no log has durability DISK. */
    @Override
    public void force() {}

    @Override
    public KeyValueSpace openSpace(String name) {
        requireName(name);
        MemorySpace space = spaces.computeIfAbsent(name, key -> new MemorySpace(key, budget));
        space.open();
        return space;
    }

    private static void requireName(String name) {
        if (!SPACE.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'"
                            + name
                            + "' is not a valid space name: use 1 to 200 characters from a-z 0-9 ."
                            + " _ -");
        }
    }

    @Override
    public void deleteSpace(String name) {
        requireName(name);
        MemorySpace space = spaces.get(name);
        if (space != null) {
            space.delete();
        }
    }

    @Override
    public boolean persistent() {
        return false;
    }

    @Override
    public void close() {
        usedGauge.close();
        spaces.values().forEach(MemorySpace::close);
        spaces.clear();
        for (MemoryLog log : logs.values()) {
            log.close();
            log.delete();
        }
        logs.clear();
    }
}
