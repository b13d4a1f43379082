// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.connections.QuotaWait;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.ClientQuota;

import org.jspecify.annotations.Nullable;

/**
 * Slows one connection whose tenant is over a rate: a publisher is not read, and consumers get no
 * deliveries. Confined to the connection's event loop.
 */
public final class ConnectionQuota {
    private final AmqpConnection connection;
    private final ClientQuota quota;
    private final QuotaWait publishing;
    private final QuotaWait consuming;

    ConnectionQuota(AmqpConnection connection, ClientQuota quota) {
        this.connection = connection;
        this.quota = quota;
        this.publishing =
                new QuotaWait(
                        quota.publishing(),
                        connection.loop().executor(),
                        connection.gate()::quotaAvailable);
        this.consuming =
                new QuotaWait(
                        quota.consuming(), connection.loop().executor(), this::resumeDeliveries);
    }

    /** Returns true if messages must be charged. */
    public boolean isLimited() {
        return quota.isLimited();
    }

    /** Charges a published message, and returns a refusal if the tenant's storage is full. */
    public @Nullable Refusal published(long bytes) {
        if (publishing.charge(bytes)) {
            connection.gate().waitForQuota();
        }
        return quota.checkStorage();
    }

    /** Charges a message that was sent to the client. */
    public void delivered(long bytes) {
        consuming.charge(bytes);
    }

    /** Returns true if deliveries must wait. The consumers are resumed afterwards. */
    public boolean holdsDeliveries() {
        return consuming.isWaiting();
    }

    /** Delays the client's next basic.get while deliveries must wait. */
    public void afterGet() {
        if (holdsDeliveries()) {
            connection.pause(AmqpConnection.GETTING);
        }
    }

    private void resumeDeliveries() {
        connection.unpause(AmqpConnection.GETTING);
        connection.resumeConsumers();
    }

    /** Releases the connection's count and cancels its waits. */
    void close() {
        quota.close();
        publishing.cancel();
        consuming.cancel();
    }
}
