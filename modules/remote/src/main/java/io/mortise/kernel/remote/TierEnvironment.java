// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.spi.LogId;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * What the tasks of an active node work with.
 *
 * @param uploadBytes the limit of the batches that are being uploaded
 */
public record TierEnvironment(
        RemoteAccess access,
        LogHost logs,
        PartitionOptions options,
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        long cycleNanos,
        int uploadBytes,
        Owner owner) {
    /** The rest of the broker. */
    public interface Owner {
        /** Returns true once queues and sessions are recovered, and have placed their holds. */
        boolean isRecovered();

        /** Returns true if a node has claimed the store since the members were last all stopped. */
        boolean isFailover();

        /** Returns the offset from which a start reads a partition, which therefore stays local. */
        long recoveryOffset(LogId log);

        /**
         * Returns the epoch of the claim that each other voter has last seen in its store, by node
         * id.
         */
        Map<Integer, Long> epochsOfVoters();

        /**
         * Returns a value that changes whenever a backup would, or a constant if none are written.
         */
        long backupVersion();

        /** Writes a backup below an epoch, if backups are enabled. May block. */
        CompletionStage<?> backUp(long epoch) throws IOException;
    }

    Tasks tasks() {
        return new Tasks(scheduler);
    }
}
