// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.trace;

import io.mortise.spi.plugin.PluginContext;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * What a tracing plugin offers; found by {@link java.util.ServiceLoader}. Of several that run, the
 * one started last gets the spans.
 */
@ConsumerType
public interface TracerProvider {
    /** Opens it; may block. What it throws says why the plugin has failed. */
    Tracer open(PluginContext context) throws Exception;
}
