// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Set;
import java.util.SplittableRandom;

@Tag("no-rerun")
final class CheckpointerTest {
    private final VolatileFileLayer files = new VolatileFileLayer();
    private final FakeClock clock = new FakeClock();
    private final ReplicationOptions options = ReplicationOptions.of(1_000, 1 << 30, 1 << 20);

    @Test
    void checkpointThatWasReadSurvivesAPowerLoss() throws IOException {
        var progress =
                new Progress(
                        new Position(1, 40), 40, 0, Set.of(new MemberId(3, "fedcba9876543210")));
        var checkpointer = new Checkpointer(files, open().replicas(), options, clock);
        files.faults(
                (operation, _) -> {
                    if (operation == VolatileFileLayer.Operation.FORCE_DIRECTORY) {
                        throw new IOException("Input/output error");
                    }
                });
        assertThatThrownBy(() -> checkpointer.advance(progress, 0, options.checkpointBytes()))
                .isInstanceOf(IOException.class);
        files.killProcess();
        assertThat(open().checkpointIndex()).isEqualTo(40);

        files.crash();
        assertThat(open().checkpointIndex()).isEqualTo(40);
    }

    private Replicator open() throws IOException {
        return new Replicator(
                options,
                files,
                new LocalMetadataLog(new VolatileFileLayer(), "metadata", 1_000),
                new ReplicaFaults(),
                clock,
                new FakeScheduler(clock),
                new SplittableRandom(1),
                _ -> {},
                new Replicator.Listener() {
                    @Override
                    public void elected(long term) {}

                    @Override
                    public void ended(String why) {}

                    @Override
                    public void copied() {}
                });
    }
}
