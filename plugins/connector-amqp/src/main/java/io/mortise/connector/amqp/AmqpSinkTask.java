// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.connector.amqp.Publication.Outcome;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.UnsupportedHeaders;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Publishes a batch in windows and waits for the confirms of each window before it sends the next.
 * The window size starts at one message and doubles, so a retry produces few duplicates if RabbitMQ
 * is still failing.
 */
final class AmqpSinkTask implements SinkTask {
    private static final int MAX_WINDOW = 2_048;
    private static final int MAX_WINDOW_BYTES = 1 << 20;

    private final TaskContext context;
    private final Destination destination;
    private final String unroutable;
    private final boolean tolerant;

    /** The confirmed records of a failed batch, which are skipped when the batch is retried. */
    private final Set<Coordinates> settled = new HashSet<>();

    private final List<Publication> window = new ArrayList<>();
    private final List<RejectedRecord> rejected = new ArrayList<>();
    private @Nullable RabbitConnection connection;
    private @Nullable ConfirmChannel channel;
    private int windowSize;
    private long windowBytes;
    private int largestTakenBytes;

    private record Coordinates(String topic, int partition, long offset) {
        static Coordinates of(SinkRecord record) {
            return new Coordinates(record.topic(), record.partition(), record.offset());
        }
    }

    AmqpSinkTask(TaskContext context) {
        this.context = context;
        destination = Destination.of(context.settings());
        unroutable = context.settings().text(AmqpSink.UNROUTABLE);
        tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        if (connection != null) {
            connection.failIfBlocked();
        }
        close();
        windowSize = 1;
        largestTakenBytes = 0;
        connection = new RabbitConnection(context);
        try {
            openChannel();
        } catch (IOException | ShutdownSignalException e) {
            throw Failures.explain(e);
        }
        return Map.of();
    }

    private RabbitConnection connection() {
        return Objects.requireNonNull(connection, "put before start");
    }

    private void openChannel() throws IOException {
        channel = new ConfirmChannel(connection(), destination, !unroutable.equals("drop"));
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        rejected.clear();
        try {
            for (SinkRecord record : records) {
                if (!settled.contains(Coordinates.of(record))) {
                    add(record);
                }
            }
            publishWindow();
        } catch (IOException | ShutdownSignalException e) {
            throw Failures.explain(e);
        }
        if (!rejected.isEmpty()) {
            rejections.add(List.copyOf(rejected));
        }
        records.forEach(it -> settled.remove(Coordinates.of(it)));
    }

    private void add(SinkRecord record) throws Exception {
        long nowMillis = context.plugin().clock().wallMillis();
        if (MessageDeadline.of(record.headers()) <= nowMillis) {
            return; // It has expired while the sink was retrying.
        }
        Publication publication;
        try {
            PropertyMapping.checkRepeats(record, UnsupportedHeaders.of(context.settings()));
            publication = new Publication(record, destination, connection().frameMax(), nowMillis);
        } catch (IllegalArgumentException invalid) {
            publishWindow();
            reject(record, String.valueOf(invalid.getMessage()));
            return;
        }
        // RabbitMQ does not announce its max_message_size and closes the channel when a message
        // exceeds it, so a message that may be too large is published alone.
        boolean alone = publication.bodyBytes() > largestTakenBytes;
        if (alone) {
            publishWindow();
        }
        window.add(publication);
        windowBytes += publication.bodyBytes();
        if (alone || window.size() >= windowSize || windowBytes >= MAX_WINDOW_BYTES) {
            publishWindow();
        }
    }

    private void publishWindow() throws Exception {
        if (window.isEmpty()) {
            return;
        }
        List<Publication> sent = List.copyOf(window);
        window.clear();
        windowBytes = 0;
        try {
            Objects.requireNonNull(channel).publish(sent);
        } catch (ShutdownSignalException closed) {
            if (sent.size() > 1 || Failures.replyCode(closed) != AMQP.PRECONDITION_FAILED) {
                throw closed;
            }
            reject(sent.getFirst().source(), Failures.text(closed));
            openChannel();
            return;
        } finally {
            sent.stream()
                    .filter(it -> it.outcome() == Outcome.CONFIRMED)
                    .forEach(it -> settled.add(Coordinates.of(it.source())));
        }
        for (Publication publication : sent) {
            largestTakenBytes = Math.max(largestTakenBytes, publication.bodyBytes());
            if (publication.outcome() != Outcome.CONFIRMED) {
                notTaken(publication);
            }
        }
        windowSize = Math.min(MAX_WINDOW, 2 * windowSize);
    }

    private void notTaken(Publication publication)
            throws RetriableException, RejectedRecordException {
        String route =
                "exchange '%s' and routing key '%s'"
                        .formatted(destination.exchange(), publication.routingKey());
        if (publication.outcome() != Outcome.RETURNED) {
            throw new RetriableException("RabbitMQ: a queue is full or down for " + route, null);
        }
        String why = "RabbitMQ has no queue for " + route;
        if (!unroutable.equals("reject")) {
            throw new RetriableException(
                    why + ": bind a queue, or change the setting unroutable", null);
        }
        reject(publication.source(), why);
    }

    private void reject(SinkRecord record, String why) throws RejectedRecordException {
        var rejection = new RejectedRecord(record, why);
        if (!tolerant) {
            throw new RejectedRecordException(rejection);
        }
        rejected.add(rejection);
    }

    /**
     * Closes the connection unless it is blocked. A blocked connection stays open until the alarm
     * ends or the task is closed: RabbitMQ would not notice the close, so each retry would leave
     * another connection and a duplicate message there.
     */
    @Override
    public void stop() {
        if (connection != null && !connection.blocked()) {
            close();
        }
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
            channel = null;
        }
    }
}
