// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tracing.otlp;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.trace.MessageSpan;
import io.mortise.spi.trace.Tracer;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingDecision;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Samples, queues and exports spans. The SDK's batch processor is not used, because it needs
 * finished spans, which the event loops would have to build, and a thread that the broker does not
 * manage.
 */
final class OtlpTracer implements Tracer {
    private static final Logger LOG = LoggerFactory.getLogger(OtlpTracer.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int BATCH_SPANS = 512;
    private static final int LAST_EXPORT_SECONDS = 2;
    private static final String DROPPED = "mortise_tracing_dropped_spans_total";
    private static final String DROPPED_HELP = "Spans that did not reach the collector";

    private final Sampler sampler;
    private final double rootSampleRatio;
    private final AtomicLong withoutContext = new AtomicLong();
    private final BlockingQueue<MessageSpan> queue;
    private final SpanMapping mapping;
    private final Collector collector;
    private final Scheduler scheduler;
    private final Metrics.Counter exported;
    private final Metrics.Counter overflowed;
    private final Metrics.Counter failed;
    private final Lock exporting = new ReentrantLock();
    private final Registration exports;

    OtlpTracer(OtlpSettings settings, PluginContext context) {
        Metrics metrics = context.metrics();
        this.exported =
                metrics.counter(
                        "mortise_tracing_exported_spans_total",
                        "Spans that the collector accepted");
        this.overflowed = metrics.counter(DROPPED, DROPPED_HELP, "reason", "queue_full");
        this.failed = metrics.counter(DROPPED, DROPPED_HELP, "reason", "export_failed");
        this.sampler = Sampler.traceIdRatioBased(settings.sampleRatio());
        this.rootSampleRatio = settings.rootSampleRatio();
        this.queue = new ArrayBlockingQueue<>(settings.queueSpans());
        this.mapping = new SpanMapping(settings.resource(), context.clock());
        this.collector = new Collector(settings);
        this.scheduler = context.scheduler();
        // Loads the classes here, rather than on an event loop.
        samples("00-" + "1".repeat(32) + "-" + "1".repeat(16) + "-01");
        this.exports = scheduler.repeat(this::export, PAUSE_NANOS);
        LOG.info("Exporting spans to {}", settings.server());
    }

    /** Samples by trace id, so that either all spans of a message are recorded or none. */
    @Override
    public boolean samples(@Nullable String traceparent) {
        if (traceparent == null) {
            return rootSampleRatio > 0 && isNextRoot();
        }
        Context context = SpanMapping.context(traceparent, null);
        SpanContext parent = Span.fromContext(context).getSpanContext();
        return parent.isValid()
                && parent.isSampled()
                && sampler.shouldSample(
                                        context,
                                        parent.getTraceId(),
                                        "",
                                        SpanKind.CONSUMER,
                                        Attributes.empty(),
                                        List.of())
                                .getDecision()
                        == SamplingDecision.RECORD_AND_SAMPLE;
    }

    /**
     * Samples every n-th message without a trace context. A counter is used because the broker's
     * secure random numbers are too slow for this.
     */
    private boolean isNextRoot() {
        long before = withoutContext.getAndIncrement();
        return Math.ceil((before + 1) * rootSampleRatio) > Math.ceil(before * rootSampleRatio);
    }

    @Override
    public void record(MessageSpan span) {
        if (!queue.offer(span)) {
            overflowed.add(1);
        }
    }

    /** Exports queued spans until a batch is not full or an export fails. */
    private void export() {
        exporting.lock();
        try {
            List<MessageSpan> batch = new ArrayList<>();
            boolean more = true;
            while (more && queue.drainTo(batch, BATCH_SPANS) > 0) {
                boolean taken = collector.export(mapping.map(batch));
                (taken ? exported : failed).add(batch.size());
                more = taken && batch.size() == BATCH_SPANS;
                batch.clear();
            }
        } finally {
            exporting.unlock();
        }
    }

    @Override
    public void close() {
        exports.close();
        var done = new CountDownLatch(1);
        scheduler.execute(
                () -> {
                    export();
                    done.countDown();
                });
        try {
            if (!done.await(LAST_EXPORT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Dropping the remaining spans at shutdown because the collector did not"
                                + " accept them in time");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            queue.clear();
            collector.close();
        }
    }
}
