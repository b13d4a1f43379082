// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.postings.LevelIndex;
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

    /** Runs a periodic save of positions on its event loop, at once or when it has its turn. */
    void whenSaveIsDue(LoopTurn turn, Runnable save);

    /** Runs a later task on an event loop, when this node shows all that is committed now. */
    void whenCurrent(LoopTurn turn, Runnable task);
}
