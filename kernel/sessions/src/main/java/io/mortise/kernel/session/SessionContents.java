// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/**
 * A snapshot of a session's contents, for display to operators.
 *
 * @param inFlight the unacknowledged messages, sorted by packet identifier
 * @param will the will, or null if there is none
 */
public record SessionContents(
        List<Subscription> subscriptions, List<Unacknowledged> inFlight, @Nullable Will will) {
    public SessionContents {
        subscriptions = List.copyOf(subscriptions);
        inFlight =
                inFlight.stream()
                        .sorted(Comparator.comparingInt(Unacknowledged::packetId))
                        .toList();
    }

    /** The delivery state of a message in flight. */
    public enum State {
        /** The message has a packet identifier but has not been sent yet (QoS 2). */
        RESERVED,
        SENT,
        /** The client has received the message but has not completed the exchange (QoS 2). */
        RECEIVED;

        static State of(byte state) {
            return switch (state) {
                case InFlight.RESERVED -> RESERVED;
                case InFlight.RECEIVED -> RECEIVED;
                default -> SENT;
            };
        }
    }

    /**
     * A message in flight.
     *
     * @param topic null for a retained message, a message of a shared subscription, or a deleted
     *     topic
     * @param partition -1 if {@code topic} is null
     * @param offset -1 if {@code topic} is null
     */
    public record Unacknowledged(
            int packetId,
            int qos,
            State state,
            @Nullable String topic,
            int partition,
            long offset) {}
}
