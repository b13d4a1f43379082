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
 * An optional interface for a handler in the pipeline of a {@link Connection}. It lets the
 * administration show the client's activity and disconnect the client as the protocol prescribes. A
 * client without such a handler is still listed, and disconnecting it closes its socket.
 *
 * <p>The methods are called on the connection's event loop, and must not block.
 */
@ConsumerType
public interface ConnectedClient {
    /** Returns the client's current activity. */
    Activity activity();

    /**
     * Closes the connection as if it had failed, and sends the reason to the client if the protocol
     * allows that.
     *
     * @param reason a human-readable reason
     */
    void disconnect(String reason);

    /**
     * Closes the connection because this broker node is stopping, so the client should connect
     * again. The socket is closed after 2 s at the latest.
     *
     * @param reason a human-readable reason
     */
    default void disconnectForStop(String reason) {
        disconnect(reason);
    }

    /**
     * A snapshot of a client's activity.
     *
     * @param subscriptions the sources that the client reads, excluding the subscriptions of its
     *     session
     * @param inFlight the number of messages that were sent to the client and are not acknowledged,
     *     excluding those of its session
     * @param details further human-readable information from the protocol, in display order
     * @param session the client id of the connection's {@link io.mortise.spi.broker.Session}, or
     *     null if it has none. The broker already knows that session's subscriptions, in-flight
     *     messages and will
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
     * A source from which a client reads.
     *
     * @param name the name of a filter, queue, topic or group
     * @param detail a human-readable description of how the client reads it
     */
    record Source(String name, String detail) {}
}
