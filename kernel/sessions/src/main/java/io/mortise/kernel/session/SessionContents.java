// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/**
 * What a session holds at one moment, for people.
 *
 * @param inFlight by packet identifier
 * @param will null for none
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

    /** How far a message in flight has come. */
    public enum State {
        /** It has its packet identifier, and is not sent yet (QoS 2). */
        RESERVED,
        SENT,
        /** The client has it, and has not completed the exchange (QoS 2). */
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
     * @param topic null for a retained message, one of a shared subscription, or if it is deleted
     * @param partition -1 likewise
     * @param offset -1 likewise
     */
    public record Unacknowledged(
            int packetId,
            int qos,
            State state,
            @Nullable String topic,
            int partition,
            long offset) {}
}
