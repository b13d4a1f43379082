// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Quotas;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts one connection against the quotas of each tenant whose users send requests on it. Confined
 * to the connection's event loop.
 */
public final class ConnectionQuotas implements Registration {
    private final Quotas quotas;
    private final Map<TenantId, ClientQuota> byTenant = new HashMap<>(2);
    private boolean closed;

    public ConnectionQuotas(Quotas quotas) {
        this.quotas = quotas;
    }

    /**
     * Returns the connection's quota in a tenant.
     *
     * @throws io.mortise.spi.RefusedException if the tenant has reached its quota of connections
     */
    public ClientQuota of(TenantId tenant) {
        return closed ? ClientQuota.NONE : byTenant.computeIfAbsent(tenant, quotas::connect);
    }

    @Override
    public void close() {
        closed = true;
        byTenant.values().forEach(ClientQuota::close);
    }
}
