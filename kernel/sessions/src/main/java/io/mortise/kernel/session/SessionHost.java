// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Messages;

import org.jspecify.annotations.Nullable;

/** The services that the registry provides to a session. */
interface SessionHost {
    RetainedMessages retained();

    /** Returns the sink that stores the copies of retained messages. */
    RetainedSink copies();

    SessionCounters counters();

    SessionGauges gauges();

    SubscriptionWarnings warnings();

    /** Returns the service for publishing and reading without a session. */
    Messages messages();

    /** Returns the marks from which recovery scans for exactly-once publishes. */
    ExactlyOnceMarks marks();

    /** Returns the shared subscription groups. */
    SharedGroups groups();

    /** Returns the tracker of positions in partitions that had no leader at subscription time. */
    UnsettledPositions unsettled();

    /** Returns the position tables that sessions share. */
    PositionTables tables();

    /** Returns the index that sessions share while many return at once, and otherwise null. */
    @Nullable LevelIndex recentLevels(TenantId tenant);

    /** Returns the claims of exclusive subscriptions. */
    ExclusiveClaims claims();

    /** Returns false while a part of the stored sessions is being reloaded. */
    boolean allSessionsLoaded();
}
