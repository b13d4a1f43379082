// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gauges for the number of sessions, subscriptions and retained messages. Connected sessions update
 * the counts themselves, and the session log tallies the disconnected ones, so reading a gauge
 * needs no scan. Thread-safe.
 */
final class SessionGauges implements AutoCloseable {
    // Indexes of the tallies. The session index stores them in this order.
    private static final int AWAY = 0;
    private static final int AWAY_SUBSCRIPTIONS = 1;
    private static final int AWAY_SHARED = 2;

    private final AtomicLong connected = new AtomicLong();
    private final AtomicLong peak = new AtomicLong();
    private final AtomicLong subscriptions = new AtomicLong();
    private final AtomicLong shared = new AtomicLong();
    private final List<Registration> gauges;

    SessionGauges(Metrics metrics, StateLog<StoredSession> log, RetainedStore retained) {
        gauges =
                List.of(
                        metrics.gauge(
                                "mortise_session_states_in_memory",
                                "Persistent sessions and clients with a will on the heap",
                                log::inMemory),
                        metrics.gauge(
                                "mortise_session_connected",
                                "Sessions that a connection holds",
                                connected::get),
                        metrics.gauge(
                                "mortise_session_connected_peak",
                                "The most sessions that were connected at once",
                                peak::get),
                        metrics.gauge(
                                "mortise_session_disconnected",
                                "Persistent sessions whose client is away",
                                () -> log.tally(AWAY)),
                        metrics.gauge(
                                "mortise_session_subscriptions",
                                "Subscriptions that are not shared",
                                () -> subscriptions.get() + log.tally(AWAY_SUBSCRIPTIONS)),
                        metrics.gauge(
                                "mortise_session_shared_subscriptions",
                                "Shared subscriptions, one for each member",
                                () -> shared.get() + log.tally(AWAY_SHARED)),
                        metrics.gauge(
                                "mortise_session_retained_messages",
                                "Retained messages",
                                retained::count));
    }

    /** See {@link io.mortise.kernel.state.StateCodec#tally}. */
    static void tally(StoredSession session, int sign, long[] sums) {
        if (session.disconnectedAtMillis == StoredSession.CONNECTED
                || session.endsWithConnection()) {
            return;
        }
        sums[AWAY] += sign;
        for (var each : session.subscriptions.values()) {
            sums[each.filter().shared() ? AWAY_SHARED : AWAY_SUBSCRIPTIONS] += sign;
        }
    }

    /** Counts a session as connected until the returned handle is closed. */
    Connected connected() {
        peak.accumulateAndGet(connected.incrementAndGet(), Math::max);
        return new Connected();
    }

    @Override
    public void close() {
        gauges.forEach(Registration::close);
    }

    /** One connected session's contribution to the gauges. Confined to the session's event loop. */
    final class Connected {
        private int counted;
        private int countedShared;
        private boolean closed;

        /** Sets the session's current subscription counts. */
        void subscriptions(int notShared, int inGroups) {
            if (!closed) {
                subscriptions.addAndGet(notShared - counted);
                shared.addAndGet(inGroups - countedShared);
                counted = notShared;
                countedShared = inGroups;
            }
        }

        /** Removes the session from the gauges. Idempotent. */
        void close() {
            if (!closed) {
                subscriptions(0, 0);
                connected.decrementAndGet();
                closed = true;
            }
        }
    }
}
