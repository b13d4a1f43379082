// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** The destination of all addresses with the same first level. Confined to one event loop. */
public final class TopicRoute {
    /** The resolution state of a route. */
    public enum State {
        READY,
        CREATING,
        UNSTORED,
        REFUSED
    }

    public final String firstLevel;
    public final ArrayDeque<Publish> waiting = new ArrayDeque<>(0);

    /**
     * Completes on the event loop when a route that had to wait for its topic is ready or refused.
     */
    public final CompletableFuture<Void> resolved = new CompletableFuture<>();

    public State state;
    public boolean catchAll;

    /** True if the tenant's quota of partitions prevented the creation of the route's own topic. */
    public boolean overQuota;

    public @Nullable Topic topic;
    public PartitionWriter[] writers = {};
    public @Nullable Refusal refusal;

    public TopicRoute(String firstLevel, State state) {
        this.firstLevel = firstLevel;
        this.state = state;
    }

    public void ready(Topic found, boolean isCatchAll, PartitionWriter[] partitionWriters) {
        topic = found;
        catchAll = isCatchAll;
        writers = partitionWriters;
        state = State.READY;
    }

    public void refused(Refusal why) {
        refusal = why;
        state = State.REFUSED;
    }
}
