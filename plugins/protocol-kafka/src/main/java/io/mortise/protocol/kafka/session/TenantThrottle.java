// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.connections.QuotaWait;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Quotas;

import org.jspecify.annotations.Nullable;

/**
 * Counts one connection against its tenant's quotas, and starts no further request while the
 * connection waits for one of the tenant's rates. Confined to the event loop.
 */
final class TenantThrottle {
    /** A fetch takes at most this fraction of a second's rate, or one batch. */
    private static final int FETCHES_PER_SECOND = 4;

    private final Quotas quotas;
    private final KafkaConnection connection;
    private @Nullable TenantId tenant;
    private ClientQuota quota = ClientQuota.NONE;
    private @Nullable QuotaWait publishing;
    private @Nullable QuotaWait consuming;

    TenantThrottle(Quotas quotas, KafkaConnection connection) {
        this.quotas = quotas;
        this.connection = connection;
    }

    /** Moves the connection to the tenant of a login, or returns the refusal. */
    @Nullable Refusal enter(TenantId entered) {
        if (entered.equals(tenant)) {
            return null;
        }
        ClientQuota next;
        try {
            // The broker node that forwards a connection has counted it.
            next =
                    connection.connection().forwardedPrincipal() == null
                            ? quotas.connect(entered)
                            : quotas.attach(entered);
        } catch (RefusedException e) {
            return e.refusal();
        }
        quota.close();
        quota = next;
        tenant = entered;
        publishing = null; // A wait that has begun still resumes the connection.
        consuming = null;
        return null;
    }

    ClientQuota quota() {
        return quota;
    }

    void produced(int bytes) {
        if (publishing == null) {
            publishing = new QuotaWait(quota.publishing(), connection.loop(), connection::resume);
        }
        charge(publishing, bytes);
    }

    /** Returns the maximum size of a fetch, or 0 if the tenant's consume rate has no limit. */
    int maxFetchBytes() {
        return Math.clamp(
                Math.ceilDiv(quota.consuming().bytesPerSecond(), FETCHES_PER_SECOND),
                0,
                Integer.MAX_VALUE);
    }

    void fetched(int bytes) {
        if (consuming == null) {
            consuming = new QuotaWait(quota.consuming(), connection.loop(), connection::resume);
        }
        charge(consuming, bytes);
    }

    private void charge(QuotaWait wait, int bytes) {
        if (!connection.closed() && wait.charge(bytes)) {
            connection.stall();
            connection.traffic().throttled().add(1);
        }
    }

    /** Returns the time until the connection starts requests again. */
    long remainingNanos() {
        return Math.max(
                publishing == null ? 0 : publishing.remainingNanos(),
                consuming == null ? 0 : consuming.remainingNanos());
    }

    void close() {
        quota.close();
        if (publishing != null) {
            publishing.cancel();
        }
        if (consuming != null) {
            consuming.cancel();
        }
    }
}
