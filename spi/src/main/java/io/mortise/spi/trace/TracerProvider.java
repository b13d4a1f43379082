// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.trace;

import io.mortise.spi.plugin.PluginContext;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * The entry point of a tracing plugin, discovered through {@link java.util.ServiceLoader}. If
 * several tracing plugins are running, the most recently started one receives the spans.
 */
@ConsumerType
public interface TracerProvider {
    /**
     * Opens the tracer. This method may block. An exception fails the plugin and is reported as the
     * cause.
     */
    Tracer open(PluginContext context) throws Exception;
}
