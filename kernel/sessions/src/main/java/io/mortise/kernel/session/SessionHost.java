// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Messages;

import org.jspecify.annotations.Nullable;

/** The services that all connected sessions of a node share. Thread-safe. */
interface SessionHost {
    RetainedMessages retained();

    SessionCounters counters();

    SubscriptionWarnings warnings();

    /** Returns the service for publishing and reading without a session. */
    Messages messages();

    SharedTables tables();

    /** Returns the index that sessions share while many return at once, and otherwise null. */
    @Nullable LevelIndex recentLevels(TenantId tenant);

    SessionMetadata metadata();

    /**
     * Returns a refusal if there is no memory for new state of a session.
     *
     * @param stored true if the node that stores the sessions keeps that state too
     */
    @Nullable Refusal admit(String what, boolean stored);

    /**
     * Returns a refusal if a persistent session's new filter exceeds its tenant's share of the
     * heap. Only the node that stores the sessions knows that share.
     */
    default @Nullable Refusal admitStoredSubscription(TenantId tenant, String filter) {
        return null;
    }

    /** Returns true if {@link #admit} would refuse stored state. */
    boolean isFull();

    /**
     * Runs a periodic save of positions on its event loop, at once or in the next round.
     *
     * @param overdue false if the last save is so recent that this one must wait
     */
    void whenSaveIsDue(LoopTurn turn, Runnable save, boolean overdue);

    /** Runs a later task on an event loop, when this node shows all that is committed now. */
    void whenCurrent(LoopTurn turn, Runnable task);
}
