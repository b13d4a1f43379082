// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.RetainedSink;
import io.mortise.spi.broker.Messages;

/** What a session asks of the registry. */
interface SessionHost {
    RetainedMessages retained();

    /** Where retained messages are copied to. */
    RetainedSink copies();

    SessionCounters counters();

    SessionGauges gauges();

    /** Publishing and reading without a session. */
    Messages messages();

    /** Where exactly-once publishes are noted, so that recovery finds them. */
    ExactlyOnceMarks marks();

    /** The groups that sessions share messages in. */
    SharedGroups groups();

    /** Positions that nobody knows yet. */
    UnsettledPositions unsettled();

    /** The positions that sessions share. */
    PositionTables tables();
}
