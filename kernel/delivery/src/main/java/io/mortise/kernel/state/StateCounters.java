// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/** The metrics shared by all state logs. */
public final class StateCounters {
    /** Counts the records that were replayed to rebuild states. */
    final Counter replayed;

    /** Counts the states that were lost because a log is damaged. */
    final Counter lostStates;

    /** Counts the states that may lack a change because a log is damaged. */
    final Counter doubtfulStates;

    /** Registers the counters. */
    public StateCounters(Metrics metrics) {
        replayed =
                metrics.counter(
                        "mortise_session_replayed_records_total",
                        "Records of the broker's own logs of sessions and retained messages read");
        lostStates =
                metrics.counter(
                        "mortise_session_lost_states_total",
                        "States lost with damaged offsets of the broker's own logs");
        doubtfulStates =
                metrics.counter(
                        "mortise_session_doubtful_states_total",
                        "States that may lack what damaged offsets of the broker's logs held");
    }
}
