// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import io.mortise.kernel.state.StateFollower;
import io.mortise.kernel.state.StateLog;

import java.util.List;
import java.util.Random;

/** Follows state logs in memory as a passive node does, and stalls at random. One thread. */
public final class StallingFollower {
    private final StateFollower follower;

    public StallingFollower(List<StateLog<?>> logs, DeliveryServices services, long seed) {
        var random = new Random(seed);
        this.follower =
                new StateFollower(
                        logs,
                        services,
                        (topic, index) -> random.nextInt(3) == 0 ? null : topic.partition(index));
        follower.start();
    }

    /** Returns false if a read is in progress, which a crash of the shared scheduler cuts off. */
    public boolean tryStop() {
        return follower.stop().toCompletableFuture().isDone();
    }
}
