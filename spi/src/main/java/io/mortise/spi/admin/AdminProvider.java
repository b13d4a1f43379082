// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.protocol.Protocol;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * The entry point of an admin plugin, discovered through {@link java.util.ServiceLoader}. An admin
 * plugin has the same life cycle as a protocol plugin.
 */
@ConsumerType
public interface AdminProvider {
    /**
     * Starts the plugin. The contract is that of {@link
     * io.mortise.spi.protocol.ProtocolProvider#start}.
     */
    Protocol start(AdminContext context) throws Exception;
}
