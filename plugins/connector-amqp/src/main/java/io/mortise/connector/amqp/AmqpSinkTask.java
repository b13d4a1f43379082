// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.connector.amqp.Publication.Outcome;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordTarget;
import io.mortise.spi.connector.RecordWriter;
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
 * is still failing. If RabbitMQ closes the channel for a reason that may be one message, a {@link
 * RecordWriter} publishes the next batch and finds that message.
 */
final class AmqpSinkTask implements SinkTask {
    private static final int MAX_WINDOW = 2_048;
    private static final int MAX_WINDOW_BYTES = 1 << 20;
    private static final byte[] NO_BYTES = {};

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

    /** True from a refusal with an unknown cause until a batch has been written. */
    private boolean hasSuspect;

    private final RecordWriter writer;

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
        writer = new RecordWriter(context.settings(), new SingleMessages());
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
        if (hasSuspect) {
            putSingly(records, rejections);
        } else {
            putInWindows(records, rejections);
        }
        forget(records);
    }

    private void forget(List<SinkRecord> written) {
        written.forEach(it -> settled.remove(Coordinates.of(it)));
    }

    private void putSingly(List<SinkRecord> records, Rejections rejections) throws Exception {
        long nowMillis = context.plugin().clock().wallMillis();
        try {
            writer.write(
                    records.stream()
                            .filter(it -> !settled.contains(Coordinates.of(it)))
                            .filter(it -> MessageDeadline.of(it.headers()) > nowMillis)
                            .toList(),
                    rejections);
            hasSuspect = false;
        } catch (PartialWriteException e) {
            forget(records.subList(0, records.indexOf(e.firstUnwritten())));
            throw e;
        }
    }

    private void putInWindows(List<SinkRecord> records, Rejections rejections) throws Exception {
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
    }

    private void add(SinkRecord record) throws Exception {
        long nowMillis = context.plugin().clock().wallMillis();
        if (MessageDeadline.of(record.headers()) <= nowMillis) {
            return; // It has expired while the sink was retrying.
        }
        Publication publication;
        try {
            publication = publication(record, nowMillis);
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

    private Publication publication(SinkRecord record, long nowMillis) throws IOException {
        PropertyMapping.checkRepeats(record, UnsupportedHeaders.of(context.settings()));
        return new Publication(record, destination, connection().frameMax(), nowMillis);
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
            if (mayBeCausedByMessage(closed)) {
                hasSuspect = true;
                throw new RetriableException(Failures.text(closed), closed);
            }
            if (sent.size() > 1 || Failures.replyCode(closed) != AMQP.PRECONDITION_FAILED) {
                throw closed;
            }
            reject(sent.getFirst().source(), Failures.text(closed));
            openChannel();
            return;
        } finally {
            sent.stream()
                    .filter(it -> it.outcome() == Outcome.CONFIRMED)
                    .forEach(it -> confirmed(it.source()));
        }
        for (Publication publication : sent) {
            largestTakenBytes = Math.max(largestTakenBytes, publication.bodyBytes());
            if (publication.outcome() != Outcome.CONFIRMED) {
                reject(publication.source(), rejectionReason(publication));
            }
        }
        windowSize = Math.min(MAX_WINDOW, 2 * windowSize);
    }

    private void confirmed(SinkRecord record) {
        settled.add(Coordinates.of(record));
        writer.accepted(new RecordTarget.Part(record, NO_BYTES));
    }

    /** Returns true if RabbitMQ's answer to a publish names neither a message nor an outage. */
    private boolean mayBeCausedByMessage(ShutdownSignalException closed) {
        return switch (Failures.replyCode(closed)) {
            case 0,
                    AMQP.REPLY_SUCCESS,
                    AMQP.CONNECTION_FORCED,
                    AMQP.NOT_FOUND,
                    AMQP.PRECONDITION_FAILED ->
                    false;
            // Topic permissions depend on the routing key. Without tolerance, the sink fails at
            // once.
            case AMQP.ACCESS_REFUSED ->
                    tolerant && Failures.text(closed).contains("access to topic");
            case AMQP.NOT_ALLOWED, AMQP.NOT_IMPLEMENTED -> tolerant;
            default -> true;
        };
    }

    /**
     * Returns why a message that RabbitMQ has not confirmed is rejected.
     *
     * @throws RetriableException if the message must be published again instead
     */
    private String rejectionReason(Publication publication) throws RetriableException {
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
        return why;
    }

    /** Publishes one message at a time. */
    private final class SingleMessages implements RecordTarget {
        @Override
        public byte[] encode(SinkRecord record) {
            return NO_BYTES;
        }

        @Override
        public boolean isFull(long bytes) {
            return true;
        }

        @Override
        public boolean allowsProbes() {
            return true;
        }

        @Override
        public @Nullable Refusal send(List<Part> parts) throws Exception {
            Publication publication;
            try {
                publication =
                        publication(
                                parts.getFirst().record(), context.plugin().clock().wallMillis());
            } catch (IllegalArgumentException invalid) {
                return new Refusal(String.valueOf(invalid.getMessage()), true);
            }
            try {
                return publish(publication);
            } catch (IOException | ShutdownSignalException e) {
                throw Failures.explain(e);
            }
        }

        private @Nullable Refusal publish(Publication publication) throws Exception {
            try {
                Objects.requireNonNull(channel).publish(List.of(publication));
            } catch (ShutdownSignalException closed) {
                boolean invalid = Failures.replyCode(closed) == AMQP.PRECONDITION_FAILED;
                if (!invalid && !mayBeCausedByMessage(closed)) {
                    throw closed;
                }
                if (closed.isHardError()) {
                    start(List.of());
                } else {
                    openChannel();
                }
                return new Refusal(Failures.text(closed), invalid);
            }
            return publication.outcome() == Outcome.CONFIRMED
                    ? null
                    : new Refusal(rejectionReason(publication), true);
        }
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
