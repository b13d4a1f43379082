// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.connector.amqp.ConsumerChannel.Received;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/** Converts deliveries to records, and acknowledges them after the broker has committed them. */
final class AmqpSourceTask implements SourceTask {
    /** The number of polls, 10 s in total, in which a stream must deliver its oldest message. */
    private static final int MAX_PROBE_WAITS = 40;

    private final TaskContext context;
    private final Settings settings;
    private final boolean streams;
    private final Map<String, String> topicByQueue = new LinkedHashMap<>();
    private StreamOffsets offsets = new StreamOffsets();

    /** The deliveries that were taken from the channel, but not polled yet. */
    private final Queue<Received> taken = new ArrayDeque<>();

    /** The delivery of each record of the last poll. */
    private final List<Received> polled = new ArrayList<>();

    private final List<Skipped> skipped = new ArrayList<>();
    private final List<InputGap> gaps = new ArrayList<>();

    /** The positions after skipped messages that no record has followed, by stream. */
    private final Map<String, SourcePosition> skippedPositions = new HashMap<>();

    /** The last delivery of the last poll if it was skipped. The next poll acknowledges it. */
    private @Nullable Received skippedLast;

    /** Thrown once the records before the rejected message are committed. */
    private @Nullable RefusedException failure;

    private @Nullable RabbitConnection connection;
    private @Nullable ConsumerChannel channel;

    AmqpSourceTask(TaskContext context) {
        this.context = context;
        settings = context.settings();
        streams = AmqpSource.readsStreams(settings);
        List<String> queues = AmqpSource.queues(settings);
        for (int i = 0; i < queues.size(); i++) {
            if (!streams || i % context.count() == context.index()) {
                topicByQueue.put(queues.get(i), AmqpSource.topic(settings, queues.get(i)));
            }
        }
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        stop();
        offsets = new StreamOffsets();
        connection = new RabbitConnection(context);
        try {
            channel = new ConsumerChannel(connection, (int) settings.integer(AmqpSource.PREFETCH));
            for (String queue : topicByQueue.keySet()) {
                channel.consume(
                        queue, streams ? offsets.begin(queue, positions.get(queue)) : Map.of());
            }
        } catch (IOException | ShutdownSignalException e) {
            throw Failures.explain(e);
        }
    }

    private ConsumerChannel channel() {
        return Objects.requireNonNull(channel, "the task is not started");
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        if (failure != null) {
            throw failure;
        }
        if (skippedLast != null) {
            acknowledgeUpTo(skippedLast);
            skippedLast = null;
        }
        polled.clear();
        skipped.clear();
        List<SourceRecord> records = new ArrayList<>();
        if (taken.isEmpty()) {
            taken.addAll(channel().take());
        }
        while (!taken.isEmpty()) {
            if (followsHole(taken.element())) {
                if (!records.isEmpty() || !skipped.isEmpty()) {
                    break; // The messages before a gap are committed first.
                }
                checkForGap(taken.element());
            }
            Received each = taken.remove();
            List<Header> headers = PropertyMapping.headers(each.delivery().getProperties());
            String fault = check(each.delivery(), headers);
            SourceRecord record = record(each.queue(), each.delivery(), headers);
            if (fault == null) {
                records.add(record);
                polled.add(each);
                skippedPositions.remove(each.queue());
                skippedLast = null;
            } else if (settings.text("errors.tolerance").equals("all")) {
                skip(each, record, fault);
            } else {
                failure =
                        new RefusedException(
                                Reason.INVALID_REQUEST,
                                "a message of queue " + each.queue() + ": " + fault);
                break;
            }
        }
        return records;
    }

    private boolean followsHole(Received received) {
        long expected = offsets.expected(received.queue());
        return expected >= 0 && StreamOffsets.of(received.delivery()) > expected;
    }

    /**
     * A stream's offsets can have holes where RabbitMQ has stored the offsets of other consumers. A
     * hole is a gap only if the stream no longer has any message before it.
     */
    private void checkForGap(Received received) throws Exception {
        String stream = received.queue();
        long expected = offsets.expected(stream);
        long offset = StreamOffsets.of(received.delivery());
        if (oldestOffset(stream) >= offset) {
            gaps.add(
                    InputGap.ofOffsets(
                            context.connector(),
                            stream,
                            expected,
                            offset,
                            "were deleted by the stream's retention before they were read",
                            Long.toString(offset)));
        }
    }

    private long oldestOffset(String stream) throws Exception {
        try {
            var probe = new ConsumerChannel(Objects.requireNonNull(connection), 1);
            probe.consume(stream, StreamOffsets.fromOldest());
            for (int i = 0; i < MAX_PROBE_WAITS; i++) {
                List<Received> oldest = probe.take();
                if (!oldest.isEmpty()) {
                    probe.close();
                    return StreamOffsets.of(oldest.getFirst().delivery());
                }
            }
        } catch (IOException | ShutdownSignalException e) {
            throw Failures.explain(e);
        }
        throw new RetriableException(
                "stream " + stream + " did not deliver its oldest message", null);
    }

    @Override
    public List<InputGap> gaps() {
        List<InputGap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    /**
     * Removes the headers that may be dropped. Returns the reason to reject the message, or null.
     */
    private @Nullable String check(Delivery delivery, List<Header> headers) {
        try {
            PropertyMapping.removeDamaged(
                    headers, delivery.getProperties(), UnsupportedHeaders.of(settings));
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
        return PropertyMapping.isReplaced(delivery.getEnvelope().getRoutingKey())
                ? "its routing key is not UTF-8"
                : null;
    }

    private void skip(Received received, SourceRecord record, String why) {
        skipped.add(new Skipped(record, false, why));
        skippedLast = received;
        if (record.position() != null) {
            skippedPositions.put(received.queue(), record.position());
        }
    }

    @Override
    public List<Skipped> skipped() {
        return List.copyOf(skipped);
    }

    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> moved = List.copyOf(skippedPositions.values());
        skippedPositions.clear();
        return moved;
    }

    private SourceRecord record(String queue, Delivery delivery, List<Header> headers)
            throws RetriableException {
        // A stream keeps its messages regardless of their expiration.
        long deadline =
                streams
                        ? MessageDeadline.NONE
                        : PropertyMapping.deadline(
                                delivery.getProperties(), context.plugin().clock().wallMillis());
        String exchange = delivery.getEnvelope().getExchange();
        String routingKey = delivery.getEnvelope().getRoutingKey();
        headers.add(new Header(PropertyMapping.EXCHANGE, exchange.getBytes(UTF_8)));
        headers.add(new Header(PropertyMapping.ROUTING_KEY, routingKey.getBytes(UTF_8)));
        return new SourceRecord(
                topicByQueue.get(queue),
                -1,
                -1,
                RoutingKeys.recordKey(routingKey),
                delivery.getBody(),
                MessageDeadline.with(headers, deadline),
                position(queue, delivery));
    }

    private @Nullable SourcePosition position(String queue, Delivery delivery)
            throws RetriableException {
        if (streams) {
            return offsets.advance(queue, delivery);
        }
        // A stream that is consumed like a queue skips the messages that arrive while the task is
        // disconnected.
        if (!settings.has(AmqpSource.QUEUE_TYPE) && StreamOffsets.of(delivery) >= 0) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "queue " + queue + " looks like a stream: set queue.type");
        }
        return null;
    }

    /**
     * Acknowledges the committed records, which may be only a prefix of the last poll. The
     * remaining messages stay in their queues.
     */
    @Override
    public void committed(List<SourceRecord> records) throws Exception {
        if (!records.isEmpty()) {
            acknowledgeUpTo(polled.get(records.size() - 1));
        }
    }

    private void acknowledgeUpTo(Received last) throws Exception {
        try {
            channel().acknowledgeUpTo(last);
        } catch (IOException | ShutdownSignalException e) {
            throw Failures.explain(e);
        }
    }

    @Override
    public void stop() {
        polled.clear();
        skipped.clear();
        taken.clear();
        gaps.clear();
        skippedPositions.clear();
        skippedLast = null;
        failure = null;
        channel = null;
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
