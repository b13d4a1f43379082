// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tracing.otlp;

import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.exporter.internal.FailedExportException;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;

/**
 * The client that sends spans to the OTLP collector. Only one export may run at a time; {@link
 * #close} may be called from any thread.
 */
final class Collector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Collector.class);
    private static final int GRPC_PORT = 4317;

    /**
     * A strong reference to the exporter's logger, which would otherwise be garbage-collected and
     * lose its level.
     */
    private static final java.util.logging.Logger EXPORTERS_LOG =
            java.util.logging.Logger.getLogger("io.opentelemetry.exporter");

    private final OtlpSettings settings;
    private final OtlpHttpSpanExporter exporter;
    private boolean failing;
    private volatile boolean closed;

    Collector(OtlpSettings settings) {
        if (EXPORTERS_LOG.getLevel() == null) {
            // The exporter would log a stack trace every minute during an outage.
            EXPORTERS_LOG.setLevel(Level.OFF);
        }
        OtlpHttpSpanExporterBuilder builder =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(settings.endpoint().toString())
                        .setTimeout(settings.timeout())
                        .setConnectTimeout(settings.timeout())
                        .setMeterProvider(MeterProvider.noop());
        settings.headers().forEach(builder::addHeader);
        this.settings = settings;
        this.exporter = builder.build();
    }

    /**
     * Sends spans, blocks until the export ends, and returns true if the collector accepted them.
     * Logs when exports start to fail and when they recover.
     */
    boolean export(List<SpanData> spans) {
        CompletableResultCode result =
                exporter.export(spans).join(2 * settings.timeout().toSeconds(), TimeUnit.SECONDS);
        boolean taken = result.isSuccess();
        if (taken && failing) {
            LOG.info("Exporting spans to {} works again", settings.server());
        } else if (!taken && !failing && !closed) {
            LOG.warn(
                    "Cannot export spans to {}: {}{}. Spans are dropped until the collector accepts"
                            + " them again",
                    settings.server(),
                    why(result.getFailureThrowable()),
                    settings.endpoint().getPort() == GRPC_PORT
                            ? " (4317 is the usual port of OTLP/gRPC, but this plugin uses"
                                    + " OTLP/HTTP, usually on 4318)"
                            : "");
        }
        failing = !taken;
        return taken;
    }

    private static String why(@Nullable Throwable failure) {
        if (failure instanceof FailedExportException.HttpExportException http
                && http.getResponse() != null) {
            return "the collector responded with status " + http.getResponse().getStatusCode();
        }
        if (failure == null) {
            return "the collector did not respond";
        }
        return String.valueOf(failure.getCause() == null ? failure : failure.getCause());
    }

    /** Shuts the exporter down, and cancels an export that is in progress. */
    @Override
    public void close() {
        closed = true;
        exporter.shutdown().join(2, TimeUnit.SECONDS);
    }
}
