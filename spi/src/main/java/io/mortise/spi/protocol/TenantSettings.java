// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Optionally implemented by a {@link Protocol} that stores settings for tenants, such as limits, so
 * that those of a deleted tenant do not apply to a later one of the same name.
 */
@ConsumerType
public interface TenantSettings {
    /**
     * Removes the settings of a tenant that is about to be deleted. May be called from any thread
     * but an event loop, and blocks until the removal is stored.
     */
    void removeSettings(TenantId tenant);
}
