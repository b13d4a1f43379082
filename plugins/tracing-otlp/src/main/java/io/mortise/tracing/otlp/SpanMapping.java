// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tracing.otlp;

import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.trace.MessageSpan;
import io.mortise.spi.trace.MessageSpan.Kind;
import io.mortise.spi.trace.MessageSpan.TracedMessage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Converts the broker's spans to OpenTelemetry spans that follow the semantic conventions for
 * messaging. Not thread-safe.
 */
final class SpanMapping {
    private static final TextMapGetter<Headers> HEADERS =
            new TextMapGetter<>() {
                @Override
                @SuppressWarnings("deprecation") // the interface still requires this method
                public Iterable<String> keys(Headers headers) {
                    return List.of("traceparent", "tracestate");
                }

                @Override
                public @Nullable String get(@Nullable Headers headers, String name) {
                    if (headers == null) {
                        return null;
                    }
                    return name.equals("traceparent") ? headers.parent() : headers.state();
                }
            };

    private record Headers(@Nullable String parent, @Nullable String state) {}

    private final List<SpanData> ended = new ArrayList<>();
    private final Tracer tracer;
    private final Clock clock;

    SpanMapping(Map<String, String> resourceAttributes, Clock clock) {
        String version = SpanMapping.class.getPackage().getImplementationVersion();
        ResourceBuilder resource = Resource.getDefault().toBuilder();
        if (version != null) {
            resource.put("service.version", version);
        }
        resourceAttributes.forEach(resource::put);
        // This provider has no thread and need not be closed. Spans are already sampled when they
        // get here.
        this.tracer =
                SdkTracerProvider.builder()
                        .setResource(resource.build())
                        .setSampler(Sampler.alwaysOn())
                        .addSpanProcessor(new Gathering())
                        .build()
                        .get("io.mortise");
        this.clock = clock;
    }

    /**
     * Returns the trace context that these headers describe. It has no span if they are absent or
     * malformed. May be called from any thread.
     */
    static Context context(@Nullable String traceparent, @Nullable String tracestate) {
        return W3CTraceContextPropagator.getInstance()
                .extract(Context.root(), new Headers(traceparent, tracestate), HEADERS);
    }

    List<SpanData> map(List<MessageSpan> spans) {
        // Use the SDK's clock. The broker's wall clock has only millisecond precision, so a span
        // could appear to start before its parent.
        long toEpoch = io.opentelemetry.sdk.common.Clock.getDefault().now() - clock.nanoTime();
        spans.forEach(it -> make(it, toEpoch));
        List<SpanData> made = List.copyOf(ended);
        ended.clear();
        return made;
    }

    private void make(MessageSpan told, long toEpochNanos) {
        TracedMessage message = told.message();
        boolean publish = told.kind() == Kind.PUBLISH;
        String operation = publish ? "publish" : "deliver";
        Span span =
                tracer.spanBuilder(operation + " " + message.topic())
                        .setParent(context(message.traceparent(), message.tracestate()))
                        .setSpanKind(publish ? SpanKind.CONSUMER : SpanKind.PRODUCER)
                        .setStartTimestamp(told.startNanos() + toEpochNanos, TimeUnit.NANOSECONDS)
                        .setAttribute("messaging.system", "mortise")
                        .setAttribute("messaging.operation.name", operation)
                        .setAttribute("messaging.operation.type", publish ? "process" : "send")
                        .setAttribute("network.protocol.name", told.peer().protocol())
                        .setAttribute("client.address", told.peer().host())
                        .setAttribute("mortise.tenant", told.peer().tenant().name())
                        .startSpan();
        if (!told.peer().clientId().isEmpty()) {
            span.setAttribute("messaging.client.id", told.peer().clientId());
        }
        if (told.kind() == Kind.REDELIVER) {
            span.setAttribute("mortise.redelivered", true);
        }
        describe(message, span);
        Refusal refusal = told.refusal();
        if (refusal != null) {
            span.setAttribute("error.type", refusal.reason().name());
            span.setStatus(StatusCode.ERROR, refusal.message());
        }
        span.end(told.endNanos() + toEpochNanos, TimeUnit.NANOSECONDS);
    }

    private static void describe(TracedMessage message, Span span) {
        span.setAttribute("messaging.destination.name", message.topic());
        span.setAttribute("messaging.message.body.size", message.bodyBytes());
        if (message.address() != null) {
            span.setAttribute("mortise.address", message.address());
        }
        if (message.queue() != null) {
            span.setAttribute("messaging.destination.subscription.name", message.queue());
        }
        if (message.partition() >= 0) {
            span.setAttribute(
                    "messaging.destination.partition.id", Integer.toString(message.partition()));
        }
        if (message.offset() >= 0) {
            span.setAttribute("messaging.kafka.offset", message.offset());
        }
    }

    /** Collects ended spans for {@link #map}. */
    private final class Gathering implements SpanProcessor {
        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onStart(Context parent, ReadWriteSpan span) {
            // not required
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }

        @Override
        public void onEnd(ReadableSpan span) {
            ended.add(span.toSpanData());
        }
    }
}
