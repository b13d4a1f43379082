// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

/** The tenants' quotas of stored bytes. Thread-safe and non-blocking. */
@FunctionalInterface
public interface StorageQuota {
    /** Limits nothing. */
    StorageQuota NONE = _ -> null;

    /** Returns a refusal if the tenant has reached its quota, otherwise null. */
    @Nullable Refusal check(TenantId tenant);
}
