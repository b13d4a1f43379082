// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.trace;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.trace.MessageSpan;
import io.mortise.spi.trace.MessageSpan.Kind;
import io.mortise.spi.trace.MessageSpan.TracedMessage;
import io.mortise.spi.trace.Tracer;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Passes spans to the most recently registered tracer. A span in progress holds no reference to a
 * tracer, so a tracing plugin can be unloaded at any time. Thread-safe.
 */
public final class BrokerTracing implements Tracing {
    private final Clock clock;
    private final Deque<Tracer> tracers = new ArrayDeque<>();
    private volatile @Nullable Tracer current;

    public BrokerTracing(Clock clock) {
        this.clock = clock;
    }

    /**
     * Registers a tracer, which receives all spans until its registration is closed or another
     * tracer is registered.
     */
    public synchronized Registration register(Tracer tracer) {
        tracers.add(tracer);
        current = tracer;
        return () -> remove(tracer);
    }

    private synchronized void remove(Tracer tracer) {
        tracers.remove(tracer);
        current = tracers.peekLast();
    }

    @Override
    public boolean active() {
        return current != null;
    }

    @Override
    public PublishCallback publishing(Peer peer, Message message, PublishCallback callback) {
        TraceContext context = TraceContext.of(message.headers());
        if (!samples(context)) {
            return callback;
        }
        long start = clock.nanoTime();
        TracedMessage traced = traced(context, message.address(), null, message.payload());
        return refusal -> {
            record(Kind.PUBLISH, peer, traced, start, refusal);
            callback.completed(refusal);
        };
    }

    @Override
    public @Nullable Appending appending(Peer peer, String topic, int partition, ByteBuf batch) {
        long start = clock.nanoTime();
        var records = new TracedRecords(topic, partition, this::samples);
        records.search(batch, batch.readerIndex(), 0, 0);
        List<TracedMessage> found = records.found();
        if (found.isEmpty()) {
            return null;
        }
        return (baseOffset, refusal) -> {
            for (TracedMessage each : found) {
                long offset = baseOffset < 0 ? -1 : baseOffset + each.offset();
                record(Kind.PUBLISH, peer, at(offset, each), start, refusal);
            }
        };
    }

    private static TracedMessage at(long offset, TracedMessage message) {
        return new TracedMessage(
                message.traceparent(),
                message.tracestate(),
                message.topic(),
                message.address(),
                message.queue(),
                message.partition(),
                offset,
                message.bodyBytes());
    }

    @Override
    public void delivered(Peer peer, StoredMessage message, @Nullable String queue, boolean again) {
        TraceContext context = TraceContext.of(message.headers());
        if (continues(context)) {
            long start = clock.nanoTime();
            TracedMessage traced = traced(context, message.address(), queue, message.payload());
            record(again ? Kind.REDELIVER : Kind.DELIVER, peer, traced, start, null);
        }
    }

    @Override
    public void fetched(Peer peer, String topic, int partition, FetchedBatches batches, long from) {
        var records = new TracedRecords(topic, partition, this::continues);
        for (FetchedBatches.Part part : batches.parts()) {
            if (part instanceof FetchedBatches.Memory(ByteBuf bytes)) {
                int index = bytes.readerIndex();
                while (index < bytes.writerIndex()) {
                    records.search(bytes, index, BatchFormat.baseOffset(bytes, index), from);
                    index += BatchFormat.sizeBytes(bytes, index);
                }
            }
        }
        for (TracedMessage each : records.found()) {
            record(Kind.DELIVER, peer, each, clock.nanoTime(), null);
        }
    }

    private boolean samples(TraceContext context) {
        Tracer tracer = current;
        return tracer != null && tracer.samples(context.traceparent());
    }

    /**
     * Returns true if a delivery continues a sampled trace. A delivery never starts a trace,
     * because nothing would link it to its publish.
     */
    private boolean continues(TraceContext context) {
        return context.traceparent() != null && samples(context);
    }

    private void record(
            Kind kind, Peer peer, TracedMessage message, long start, @Nullable Refusal refusal) {
        Tracer tracer = current;
        if (tracer != null) {
            var who = new Peer(peer.protocol(), peer.tenant(), cut(peer.clientId()), peer.host());
            Refusal why =
                    refusal == null ? null : new Refusal(refusal.reason(), cut(refusal.message()));
            tracer.record(new MessageSpan(kind, who, message, start, clock.nanoTime(), why));
        }
    }

    private static TracedMessage traced(
            TraceContext context, Address address, @Nullable String queue, ByteBuf payload) {
        String text = cut(address.toString());
        int slash = text.indexOf('/');
        String first = slash < 0 ? text : text.substring(0, slash);
        boolean named = AddressMapping.kind(first) != AddressMapping.Kind.CATCH_ALL;
        return new TracedMessage(
                context.traceparent(),
                context.tracestate(),
                named ? first : TopicNames.CATCH_ALL,
                text,
                queue == null ? null : cut(queue),
                -1,
                -1,
                payload.readableBytes());
    }

    private static String cut(String text) {
        int most = MessageSpan.MAX_CHARS;
        if (text.length() <= most) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(most)) ? most - 1 : most);
    }
}
