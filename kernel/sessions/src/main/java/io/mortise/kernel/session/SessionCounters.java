// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/** The counter metrics of sessions. */
final class SessionCounters {
    /** QoS 0 messages dropped because their subscriber was too far behind. */
    final Counter droppedQos0;

    /** Offsets that retention deleted before a session read them. */
    final Counter overtaken;

    /** Messages passed to receivers. */
    final Counter delivered;

    /** Connections whose session was taken over by another connection. */
    final Counter takenOver;

    /** Connections that opened a session. */
    final Counter opened;

    /** Persistent sessions that expired. */
    final Counter expired;

    SessionCounters(Metrics metrics) {
        opened = metrics.counter("mortise_session_opened_total", "Connections that got a session");
        expired =
                metrics.counter(
                        "mortise_session_expired_total",
                        "Persistent sessions whose client stayed away for too long");
        droppedQos0 =
                metrics.counter(
                        "mortise_session_qos0_dropped_messages_total",
                        "QoS 0 messages dropped because their subscriber was too far behind, or may"
                                + " have had them before a crash");
        overtaken =
                metrics.counter(
                        "mortise_session_overtaken_offsets_total",
                        "Offsets of topics let go before a session came to them");
        delivered =
                metrics.counter(
                        "mortise_session_delivered_messages_total",
                        "Messages handed to connections");
        takenOver =
                metrics.counter(
                        "mortise_session_takeovers_total",
                        "Sessions taken over by another connection");
    }

    /** Returns one event loop's view of {@link #delivered}. Called on that loop. */
    BatchedCounter deliveredOn(LoopTurn turn) {
        return turn.attachment(this, () -> new BatchedCounter(delivered));
    }
}
