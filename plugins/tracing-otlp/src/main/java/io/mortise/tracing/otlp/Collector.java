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

/** The receiver of spans. One export at a time; {@link #close} from any thread. */
final class Collector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Collector.class);
    private static final int GRPC_PORT = 4317;

    /** Held, or its level would be forgotten. */
    private static final java.util.logging.Logger EXPORTERS_LOG =
            java.util.logging.Logger.getLogger("io.opentelemetry.exporter");

    private final OtlpSettings settings;
    private final OtlpHttpSpanExporter exporter;
    private boolean failing;
    private volatile boolean closed;

    Collector(OtlpSettings settings) {
        if (EXPORTERS_LOG.getLevel() == null) {
            EXPORTERS_LOG.setLevel(Level.OFF); // a stack a minute for as long as an outage lasts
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

    /** Blocks until it has taken them, or not; logs where that changes. */
    boolean export(List<SpanData> spans) {
        CompletableResultCode result =
                exporter.export(spans).join(2 * settings.timeout().toSeconds(), TimeUnit.SECONDS);
        boolean taken = result.isSuccess();
        if (taken && failing) {
            LOG.info("Spans reach {} again", settings.endpoint());
        } else if (!taken && !failing && !closed) {
            LOG.warn(
                    "Spans are dropped until {} takes them: {}{}",
                    settings.endpoint(),
                    why(result.getFailureThrowable()),
                    settings.endpoint().getPort() == GRPC_PORT
                            ? " (4317 is the usual port of OTLP/gRPC, 4318 that of OTLP/HTTP)"
                            : "");
        }
        failing = !taken;
        return taken;
    }

    private static String why(@Nullable Throwable failure) {
        if (failure instanceof FailedExportException.HttpExportException http
                && http.getResponse() != null) {
            return "it answers with status " + http.getResponse().getStatusCode();
        }
        if (failure == null) {
            return "it does not answer";
        }
        return String.valueOf(failure.getCause() == null ? failure : failure.getCause());
    }

    /** Breaks off an export that is under way. */
    @Override
    public void close() {
        closed = true;
        exporter.shutdown().join(2, TimeUnit.SECONDS);
    }
}
