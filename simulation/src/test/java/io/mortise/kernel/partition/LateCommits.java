// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.partition.core.CommitPolicy;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.spi.Durability;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import java.util.function.Consumer;

/** A commit policy that commits in a separate task, some time later than the local one would. */
public final class LateCommits extends CommitPolicy.Local {
    private final Scheduler scheduler;

    private LateCommits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Logs that follow this rule; otherwise as {@link LogHost}'s constructor. */
    public static LogHost host(
            PartitionOptions options,
            Clock clock,
            Scheduler scheduler,
            FileLayer files,
            Metrics metrics,
            Consumer<EngineWriter> threads,
            LeadershipListener leadership) {
        return new LogHost(
                options,
                clock,
                scheduler,
                files,
                Directories.single(),
                metrics,
                threads,
                leadership,
                new LateCommits(scheduler),
                null);
    }

    @Override
    public boolean commits(LogStateMachine log, long end, Progress progress, Durability asked) {
        if (super.commits(log, end, progress, asked)) {
            int epoch = log.leaderEpoch();
            scheduler.execute(() -> LateCommitPolicy.apply(log, epoch, end));
        }
        return false;
    }
}
