// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.engine.HostedEngine;
import io.mortise.kernel.partition.engine.HostedEngines;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageProblem;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the integrity checks of storage engines. Thread-safe; the checks block. */
final class EngineChecks {
    private static final Logger LOG = LoggerFactory.getLogger(EngineChecks.class);

    /** A report of damage disconnects the active node's clients, so the result goes out first. */
    private static final long REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int READ_BYTES = 1 << 20;

    private final PartitionContext context;
    private final HostedEngines engines;

    EngineChecks(PartitionContext context, HostedEngines engines) {
        this.context = context;
        this.engines = engines;
    }

    /**
     * Makes an engine read and verify all its data, one directory at a time. Blocks until the check
     * is complete.
     *
     * @param kept the partitions that the engine stores
     * @throws RefusedException if the engine is not running or does not support checks
     */
    EngineCheck check(String engine, List<PartitionLog> kept) {
        HostedEngine primary = engines.primary(engine);
        if (primary == null) {
            throw HostedEngines.absent(engine).asException();
        }
        if (primary.ability(CheckableStorage.class) == null) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "Storage engine " + engine + " does not support integrity checks");
        }
        long bytes = kept.stream().mapToLong(log -> log.sizeInBytes(engine)).sum();
        List<EngineCheck.Found> problems = new ArrayList<>();
        List<EngineCheck.Unchecked> unchecked = new ArrayList<>();
        for (LogDirectory directory : context.directories().all()) {
            check(engine, directory, problems, unchecked);
        }
        Replication replication = context.replication();
        if (replication != null) {
            context.scheduler().schedule(() -> report(problems, replication), REPORT_DELAY_NANOS);
            if (!unchecked.isEmpty()) {
                context.scheduler()
                        .schedule(
                                () -> kept.forEach(log -> reportIfUnreadable(log, replication)),
                                REPORT_DELAY_NANOS);
            }
        }
        return new EngineCheck(kept.size(), bytes, problems, unchecked);
    }

    /** An engine's check ends at an unreadable sector without naming its log. This finds it. */
    private static void reportIfUnreadable(PartitionLog log, Replication replication) {
        LogStorage storage = log.state().storage();
        long end = log.state().durableOffset();
        for (long offset = log.localStartOffset(); storage != null && offset < end; ) {
            try (LogSlice slice = storage.read(offset, end, READ_BYTES)) {
                offset = slice.nextOffset() > offset ? slice.nextOffset() : end;
            } catch (IOException | RuntimeException e) {
                if (log.state().isOpen()) {
                    replication.readFailed(log.logId(), offset, e);
                }
                return;
            }
        }
    }

    /** Makes a cluster's member repair the damaged logs. */
    private static void report(List<EngineCheck.Found> problems, Replication replication) {
        for (EngineCheck.Found found : problems) {
            StorageProblem problem = found.problem();
            LogId log = problem.log();
            if (log != null) {
                replication.damaged(
                        new DamagedRange(
                                log,
                                Math.max(0, problem.fromOffset()),
                                problem.toOffset(),
                                problem.file()));
            }
        }
    }

    private void check(
            String engine,
            LogDirectory directory,
            List<EngineCheck.Found> problems,
            List<EngineCheck.Unchecked> unchecked) {
        String id = directory.id();
        HostedEngine hosted = id == null ? null : engines.find(engine, id);
        Refusal offline = directory.offline();
        CheckableStorage checkable = hosted == null ? null : hosted.ability(CheckableStorage.class);
        if (hosted == null || offline != null) {
            String why =
                    offline == null ? HostedEngines.absent(engine).message() : offline.message();
            unchecked.add(new EngineCheck.Unchecked(directory.name(), why));
        } else if (checkable != null) {
            try {
                checkable
                        .check()
                        .forEach(it -> problems.add(new EngineCheck.Found(directory.name(), it)));
            } catch (IOException e) {
                LOG.error(
                        "Cannot check the data of storage engine {} in directory {}",
                        engine,
                        directory,
                        e);
                unchecked.add(new EngineCheck.Unchecked(directory.name(), PlainFailure.text(e)));
                context.directories().suspect(directory);
            }
        }
    }

    /** Returns the names of the running engines that support integrity checks. */
    List<String> checkable() {
        return engines.primaries().stream()
                .filter(it -> it.ability(CheckableStorage.class) != null)
                .map(HostedEngine::name)
                .sorted()
                .toList();
    }
}
