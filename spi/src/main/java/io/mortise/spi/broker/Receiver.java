// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.function.Predicate;

/**
 * The connection's side of a session. All methods are called on the session's event loop and must
 * not block.
 */
@ConsumerType
public interface Receiver {
    /**
     * Offers a message to the connection.
     *
     * @param delivery borrowed: valid only during this call
     * @return false if the message cannot be accepted now because the connection is not writable.
     *     The kernel then keeps the message for later, or drops it if it has QoS 0 and the limit
     *     for such messages is exceeded. No further messages are offered until {@link
     *     Session#resume} is called
     */
    boolean deliver(Delivery delivery);

    /**
     * Returns a new test of whether a delivery is small enough for the client, or null if all are.
     * A shared subscription gives this session only messages that pass. The test is called on other
     * threads, one at a time, and must not block.
     */
    default @Nullable Predicate<Delivery> sizeLimit() {
        return null;
    }

    /**
     * Returns true if a message that matches subscriptions with different identifiers is offered
     * once for each identifier, with the options of its subscriptions. Otherwise it is offered
     * once, with all identifiers. MQTT 5.0, section 3.3.4, allows both. The result must not change.
     */
    default boolean separatesSubscriptions() {
        return false;
    }

    /** Called after a series of deliveries, so that the connection can flush them. */
    void flush();

    /**
     * Called when the session may have missed messages: it was too far behind for a message with
     * QoS 0, or records that it had not read were deleted or damaged. To close the session, use a
     * later task.
     */
    default void skipped() {
        // By default, delivery continues with the next message.
    }

    /**
     * Asks the connection to send the release (PUBREL) for a QoS 2 delivery that was in flight when
     * the session was interrupted. Either the client had already confirmed its receipt, or the
     * message no longer exists. After a restore, the session also releases ids that are not in use,
     * and uses them once the client's answer has reached {@link Session#acknowledge}.
     */
    void release(int deliveryId);

    /** Called when backpressure ends and the session accepts publishes again. */
    void publishable();

    /**
     * Called when the connection loses the session: another connection took it over, an operator
     * removed it, or the broker is stopping.
     */
    void closed(Refusal reason);
}
