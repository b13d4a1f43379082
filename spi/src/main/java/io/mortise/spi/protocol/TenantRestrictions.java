// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * Optionally implemented by a {@link Protocol} that stores permissions or limits of its own.
 * Manifests cannot declare these, so an export warns that it omits them.
 */
@ConsumerType
public interface TenantRestrictions {
    /**
     * Names the kinds of stored settings that decide what a tenant's clients may do, such as
     * "Kafka's client quotas". May be called from any thread that may block.
     *
     * @return the kinds that are in use, in a stable order and without the names of users or
     *     resources
     * @throws io.mortise.spi.RefusedException if the settings are not loaded yet
     */
    List<String> restrictions(TenantId tenant);
}
