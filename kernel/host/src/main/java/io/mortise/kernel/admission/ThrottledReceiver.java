// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admission;

import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/** The receiver of an admitted client's session. Confined to the connection's event loop. */
final class ThrottledReceiver implements Receiver, PluginResources.Wrapper {
    private final ClientThrottle throttle;
    private Receiver receiver;
    private boolean held;
    private boolean closed;

    ThrottledReceiver(ClientThrottle throttle, Receiver receiver) {
        this.throttle = throttle;
        this.receiver = receiver;
    }

    /**
     * Returns true once after the throttle has declined a delivery. If the protocol has declined
     * one, only the protocol may resume the session.
     */
    boolean takeHeld() {
        boolean wasHeld = held;
        held = false;
        return wasHeld;
    }

    void rebind(Receiver next) {
        receiver = next;
    }

    /** Returns true if the connection has lost the session. */
    boolean isClosed() {
        return closed;
    }

    @Override
    public boolean deliver(Delivery delivery) {
        held = throttle.holdsDeliveries();
        if (held) {
            return false;
        }
        long bytes = throttle.costOf(delivery);
        int payloadBytes = delivery.payload().readableBytes();
        boolean accepted = receiver.deliver(delivery);
        if (accepted) {
            throttle.meter().delivered(delivery.address(), payloadBytes);
        }
        throttle.delivered(accepted ? bytes : 0);
        return accepted;
    }

    @Override
    public @Nullable Predicate<Delivery> sizeLimit() {
        return receiver.sizeLimit();
    }

    @Override
    public void flush() {
        receiver.flush();
    }

    @Override
    public void skipped() {
        receiver.skipped();
    }

    @Override
    public void release(int deliveryId) {
        receiver.release(deliveryId);
    }

    @Override
    public void publishable() {
        if (throttle.isPublishable()) {
            receiver.publishable();
        }
    }

    @Override
    public void closed(Refusal reason) {
        closed = true;
        receiver.closed(reason);
    }

    @Override
    public Object wrapped() {
        return receiver;
    }

    @Override
    public boolean separatesSubscriptions() {
        return receiver.separatesSubscriptions();
    }
}
