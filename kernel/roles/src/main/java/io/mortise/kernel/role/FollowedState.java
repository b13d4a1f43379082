// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.broker.ClientState;
import io.mortise.kernel.broker.NodeComponents;
import io.mortise.kernel.cluster.member.Standby;
import io.mortise.kernel.runtime.SoftHeapLimit;
import io.mortise.kernel.state.StateFollower;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.runtime.Clock;

import java.util.concurrent.TimeUnit;

/** The {@link ClientState} of a passive member, which is kept current until the election. */
final class FollowedState {
    /** Operators wait for a node that is loading, so a slower one reports that it is cold. */
    private static final long MAX_LOADING_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ClientState state;
    private final StateFollower follower;
    private final Clock clock;
    private final long startNanos;

    /** Starts to follow, and registers the close action. */
    FollowedState(NodeComponents node, ClientState state) {
        this.state = state;
        this.clock = node.options().clock();
        this.startNanos = clock.nanoTime();
        this.follower =
                new StateFollower(
                        state.stateLogs(),
                        state.services(),
                        (topic, index) -> node.logs().findOpen(((BrokerTopic) topic).logId(index)));
        node.core().closings().push(follower::cancel);
        SoftHeapLimit.expectRecovery();
        follower.start();
    }

    Standby standby() {
        return switch (follower.progress()) {
            case CURRENT -> Standby.WARM;
            case INCOMPLETE -> Standby.COLD;
            case LOADING ->
                    clock.nanoTime() - startNanos < MAX_LOADING_NANOS
                            ? Standby.LOADING
                            : Standby.COLD;
        };
    }

    /** Stops following, and returns the state. Waits for the shard that is being read. */
    ClientState take() {
        follower.stop().toCompletableFuture().join();
        return state;
    }
}
