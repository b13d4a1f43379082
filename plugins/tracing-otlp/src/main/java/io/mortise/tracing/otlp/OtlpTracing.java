// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tracing.otlp;

import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.trace.Tracer;
import io.mortise.spi.trace.TracerProvider;

/** The entry point of the plugin {@code tracing-otlp}. */
public final class OtlpTracing implements TracerProvider {
    @Override
    public Tracer open(PluginContext context) {
        return new OtlpTracer(OtlpSettings.of(context.config()), context);
    }
}
