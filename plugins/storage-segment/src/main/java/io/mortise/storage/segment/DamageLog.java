// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.LogId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.storage.StorageProblem;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Records the damage that was found, and logs each damaged range once. Thread-safe. */
final class DamageLog {
    /** The advice to the operator for a damaged range of a log. */
    static final String REMEDY =
            "the data before and after the damage is still served; restore the range from a backup"
                + " or another copy, or move the log's start offset past it, and check the disk";

    private static final Logger LOG = LoggerFactory.getLogger(DamageLog.class);
    private static final int MAX_PROBLEMS = 10_000;

    private record Key(@Nullable LogId log, String file, long from) {}

    private final Metrics.Counter refused;
    private final Metrics.Counter ranges;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Key, StorageProblem> known = new LinkedHashMap<>();

    DamageLog(EngineMetrics metrics) {
        refused = metrics.corrupt();
        ranges = metrics.damaged();
    }

    /** Counts a read that failed on damaged bytes, and records the damage. */
    void refused(LogId log, DamagedRangeException damaged) {
        refused.add(1);
        found(damaged.problem(log));
    }

    /**
     * Records and logs a problem, unless it is already known or the limit of recorded problems is
     * reached.
     */
    void found(StorageProblem problem) {
        lock.lock();
        try {
            var key = new Key(problem.log(), problem.file(), problem.fromOffset());
            if (known.size() >= MAX_PROBLEMS || known.putIfAbsent(key, problem) != null) {
                return;
            }
        } finally {
            lock.unlock();
        }
        ranges.add(1);
        LOG.error("{}; {}", problem.problem(), problem.remedy());
    }

    /** Records damage that the engine repairs from redundant information. */
    void repaired(String path, String problem) {
        String remedy =
                "no data is lost, because the engine rewrites the damaged part; check the disk";
        found(new StorageProblem(null, path, -1, -1, problem, remedy));
    }

    /** Returns all recorded problems, including those of deleted logs. */
    List<StorageProblem> all() {
        lock.lock();
        try {
            return new ArrayList<>(known.values());
        } finally {
            lock.unlock();
        }
    }
}
