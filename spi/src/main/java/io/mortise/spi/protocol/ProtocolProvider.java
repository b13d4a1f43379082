// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.osgi.annotation.versioning.ConsumerType;

/** The entry point of a protocol plugin, discovered through {@link java.util.ServiceLoader}. */
@ConsumerType
public interface ProtocolProvider {
    /**
     * Starts the protocol, which registers its listeners with {@link ProtocolContext#listen}.
     *
     * <p>This method may block. It runs on a dedicated thread that ends afterwards, with the
     * plugin's class loader as the context class loader. If it throws an exception, the plugin
     * fails and the kernel removes everything that it had registered.
     */
    Protocol start(ProtocolContext context) throws Exception;
}
