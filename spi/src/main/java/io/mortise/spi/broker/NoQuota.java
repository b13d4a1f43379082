// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

/** The quotas of a broker that has none. */
enum NoQuota implements Quotas, ClientQuota, ClientQuota.Rate {
    INSTANCE;

    @Override
    public ClientQuota connect(TenantId tenant) {
        return this;
    }

    @Override
    public ClientQuota attach(TenantId tenant) {
        return this;
    }

    @Override
    public boolean isLimited() {
        return false;
    }

    @Override
    public @Nullable Refusal checkStorage() {
        return null;
    }

    @Override
    public Rate publishing() {
        return this;
    }

    @Override
    public Rate consuming() {
        return this;
    }

    @Override
    public long admitPublish(long bytes) {
        return 0;
    }

    @Override
    public long bytesPerSecond() {
        return 0;
    }

    @Override
    public long charge(long bytes) {
        return 0;
    }

    @Override
    public void close() {
        // Nothing was counted.
    }
}
