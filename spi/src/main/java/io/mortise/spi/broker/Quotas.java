// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ProviderType;

/**
 * The quotas of tenants, for protocols that count and slow their clients themselves. Others leave
 * that to {@code Connection.admit}. Methods may be called from any thread and do not block.
 */
@ProviderType
public interface Quotas {
    /** Admits every connection and limits nothing. */
    Quotas NONE = NoQuota.INSTANCE;

    /**
     * Counts an authenticated connection until the result is closed.
     *
     * @throws io.mortise.spi.RefusedException with {@code QUOTA_EXCEEDED} if the tenant has reached
     *     its quota of connections
     */
    ClientQuota connect(TenantId tenant);

    /**
     * Like {@link #connect}, but neither counts nor refuses the client. This is for an HTTP
     * request, and for a connection that a broker node has already counted.
     */
    ClientQuota attach(TenantId tenant);
}
