// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a handler in the pipeline of a {@link Connection} may also implement, so that the
 * administration can show what its client does, and close it in the protocol's own way. Without
 * one, the client is listed all the same, and closing it closes its socket. Both methods are called
 * on the connection's event loop, only when an operator asks, and must not block.
 */
@ConsumerType
public interface ConnectedClient {
    /** What the client does now. */
    Activity activity();

    /**
     * Ends the connection as if it had broken, and tells the client why if the protocol can.
     *
     * @param reason for people
     */
    void disconnect(String reason);

    /**
     * What a client does.
     *
     * @param subscriptions what it reads, besides the subscriptions of its session
     * @param inFlight messages that it was sent and has not acknowledged, besides those of its
     *     session
     * @param details whatever else the protocol knows, for people, in the order to show it in
     * @param session client id of the {@link io.mortise.spi.broker.Session} that it holds, whose
     *     subscriptions, messages in flight and will the broker knows itself; null for none
     */
    record Activity(
            List<Source> subscriptions,
            int inFlight,
            Map<String, String> details,
            @Nullable String session) {
        public Activity {
            subscriptions = List.copyOf(subscriptions);
            details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        }
    }

    /**
     * Something that a client reads.
     *
     * @param name of a filter, queue, topic or group
     * @param detail how it reads it, for people
     */
    record Source(String name, String detail) {}
}
