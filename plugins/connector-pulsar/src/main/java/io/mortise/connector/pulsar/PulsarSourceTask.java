// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessagePayloadProcessor;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Reads partitions of Pulsar topics, each with a consumer on a durable subscription. Messages are
 * acknowledged after they are committed. Redelivered messages are recognized by their position and
 * skipped.
 */
final class PulsarSourceTask implements SourceTask {

    private static final int BATCH = 1_000;
    private static final int RECEIVED = 2_000;
    private static final int MAX_QUEUED_BYTES = 8 << 20;
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CHUNK_IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final TaskContext context;
    private final Settings settings;
    private final long maxChunkBytes;
    private final boolean tolerant;

    private final Map<String, Consumer<byte[]>> consumers = new HashMap<>();
    private final Map<String, PartitionCursor> cursors = new HashMap<>();
    private @Nullable PulsarClient client;

    /**
     * The received messages. Each client gets a new queue, because a late message from an earlier
     * client would cause all messages before it to be skipped.
     */
    private BlockingQueue<Received> received = new ArrayBlockingQueue<>(RECEIVED);

    /** The bytes that are free in {@link #received}. */
    private Semaphore room = new Semaphore(MAX_QUEUED_BYTES);

    private List<String> partitions = List.of();
    private long lookedNanos;

    private final List<InputGap> gaps = new ArrayList<>();

    /** True if the last poll ended before a gap, which waits until its records are committed. */
    private boolean gapIsDeferred;

    /** A message of a partition. */
    private record Received(String partition, Message<byte[]> message) {
        /** Returns the share of the queue's bytes. A larger message takes the whole queue. */
        int bytes() {
            return Math.min(message.size(), MAX_QUEUED_BYTES);
        }
    }

    PulsarSourceTask(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
        this.tolerant = settings.text("errors.tolerance").equals("all");
        this.maxChunkBytes = settings.integer(PulsarSource.MAX_CHUNK_BYTES);
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        stop();
        PulsarClient opened = Connection.open(settings);
        client = opened;
        partitions = lookUp(opened);
        for (int i = context.index(); i < partitions.size(); i += context.count()) {
            String partition = partitions.get(i);
            String position = positions.get(partition);
            cursors.put(
                    partition,
                    new PartitionCursor(
                            partition,
                            position == null ? null : id(position),
                            maxChunkBytes,
                            (description, id) -> onLoss(partition, description, id)));
            consumers.put(partition, consumer(opened, partition));
        }
    }

    private void onLoss(String partition, String description, MessageId id) {
        String remedy =
                Connection.isNonPersistent(partition)
                        ? "restart the connector"
                        : "pause the connector, run 'mortise connector positions %s --set %s=%s', and resume it"
                                .formatted(context.connector(), partition, text(id));
        gaps.add(new InputGap(description, 1, "To continue without it, " + remedy));
    }

    @Override
    public List<InputGap> gaps() {
        if (gapIsDeferred) {
            return List.of();
        }
        List<InputGap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    /**
     * Returns the partitions of all topics. Fails while Pulsar is unreachable, which consumers do
     * not report.
     */
    private List<String> lookUp(PulsarClient from) throws RetriableException, InterruptedException {
        lookedNanos = context.plugin().clock().nanoTime();
        List<String> found = new ArrayList<>();
        for (String topic : settings.list("pulsar.topics")) {
            found.addAll(
                    Connection.answer(
                            "cannot read " + topic, from.getPartitionsForTopic(topic, true)));
        }
        return found;
    }

    private void watchPartitions() throws RetriableException, InterruptedException {
        if (context.plugin().clock().nanoTime() - lookedNanos > LOOK_NANOS
                && !lookUp(Objects.requireNonNull(client)).equals(partitions)) {
            context.divideAnew();
        }
    }

    private Consumer<byte[]> consumer(PulsarClient from, String partition)
            throws RetriableException, InterruptedException {
        BlockingQueue<Received> to = received;
        Semaphore free = room;
        String subscription =
                settings.has("subscription")
                        ? settings.text("subscription")
                        : context.qualifiedName().replace('@', '-');
        return Connection.answer(
                "cannot subscribe to " + partition,
                from.newConsumer(Schema.BYTES)
                        .topic(partition)
                        .subscriptionName(subscription)
                        .subscriptionType(SubscriptionType.Failover)
                        .subscriptionInitialPosition(
                                settings.text("start").equals("latest")
                                        ? SubscriptionInitialPosition.Latest
                                        : SubscriptionInitialPosition.Earliest)
                        .receiverQueueSize((int) settings.integer("prefetch"))
                        // With a processor, the client passes on chunks instead of joining them.
                        .messagePayloadProcessor(MessagePayloadProcessor.DEFAULT)
                        .messageListener(
                                (_, message) -> receive(to, free, new Received(partition, message)))
                        .subscribeAsync());
    }

    /** Queues a message, blocking the client's listener thread while the queue is full. */
    private static void receive(BlockingQueue<Received> to, Semaphore room, Received message) {
        try {
            room.acquire(message.bytes());
            to.put(message);
        } catch (InterruptedException ends) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        if (gapIsDeferred) {
            gapIsDeferred = false;
            return List.of();
        }
        watchPartitions();
        List<SourceRecord> records = new ArrayList<>();
        long now = context.plugin().clock().nanoTime();
        long deadline = now + POLL_NANOS;
        List<Received> messages;
        do {
            messages = take(deadline - now);
            now = context.plugin().clock().nanoTime();
            for (Received each : messages) {
                PartitionCursor.Payload payload =
                        cursor(each.partition()).accept(each.message(), now);
                if (payload != null) {
                    records.add(record(each, payload.value()));
                } else if (!tolerant && !gaps.isEmpty()) {
                    // The position that passes the gap must not pass uncommitted records.
                    gapIsDeferred = !records.isEmpty();
                    return records;
                }
            }
            limitChunks(now);
        } while (records.isEmpty() && !messages.isEmpty() && deadline - now > 0);
        if (records.isEmpty()) {
            acknowledge();
        }
        return records;
    }

    private List<Received> take(long timeoutNanos) throws InterruptedException {
        List<Received> messages = new ArrayList<>();
        Received first = received.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (first != null) {
            messages.add(first);
            received.drainTo(messages, BATCH);
            room.release(messages.stream().mapToInt(Received::bytes).sum());
        }
        return messages;
    }

    private PartitionCursor cursor(String partition) {
        return Objects.requireNonNull(cursors.get(partition));
    }

    /**
     * Discards abandoned chunks, and fails if the rest exceed the limit. Publish times come from
     * the clocks of different producers, so a message must also have been idle here.
     */
    private void limitChunks(long nowNanos) {
        if (heldBytes() == 0) {
            return;
        }
        cursors.values().forEach(it -> it.discardAbandoned(nowNanos - CHUNK_IDLE_NANOS));
        if (heldBytes() > maxChunkBytes) {
            throw PartitionCursor.overLimit(
                    "incomplete chunked messages", heldBytes(), maxChunkBytes);
        }
    }

    private long heldBytes() {
        return cursors.values().stream().mapToLong(PartitionCursor::heldBytes).sum();
    }

    private SourceRecord record(Received received, byte @Nullable [] value) {
        Message<byte[]> message = received.message();
        List<Header> headers = new ArrayList<>();
        message.getProperties()
                .forEach((name, text) -> headers.add(new Header(name, text.getBytes(UTF_8))));
        long time = message.getEventTime() > 0 ? message.getEventTime() : message.getPublishTime();
        return new SourceRecord(
                settings.text("topic").replace("${topic}", shortName(received.partition())),
                -1,
                time,
                message.hasKey() ? message.getKeyBytes() : null,
                value,
                headers,
                Connection.isNonPersistent(received.partition())
                        ? null
                        : new SourcePosition(received.partition(), text(message.getMessageId())));
    }

    /**
     * Returns the short topic name, for example {@code orders} for {@code
     * persistent://public/default/orders-partition-2}.
     */
    static String shortName(String partition) {
        return partition
                .substring(partition.lastIndexOf('/') + 1)
                .replaceFirst("-partition-\\d+$", "");
    }

    private static String text(MessageId id) {
        return Base64.getEncoder().encodeToString(id.toByteArray());
    }

    private static MessageId id(String text) throws IOException {
        return MessageId.fromByteArray(Base64.getDecoder().decode(text));
    }

    @Override
    public void committed(List<SourceRecord> records) throws Exception {
        Map<String, String> last = new HashMap<>();
        for (SourceRecord record : records) {
            SourcePosition position = record.position();
            if (position != null) {
                last.put(position.partition(), position.offset());
            }
        }
        for (var entry : last.entrySet()) {
            PartitionCursor cursor = cursors.get(entry.getKey());
            if (cursor != null) {
                cursor.onCommit(id(entry.getValue()));
            }
        }
        acknowledge();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The next acknowledgement covers a lost one.
    private void acknowledge() {
        for (var entry : consumers.entrySet()) {
            MessageId safe = cursor(entry.getKey()).nextAcknowledgement();
            if (safe != null) {
                entry.getValue().acknowledgeCumulativeAsync(safe);
            }
        }
    }

    @Override
    public void stop() {
        PulsarClient open = client;
        client = null;
        consumers.clear();
        if (open != null) {
            received.clear(); // frees a listener that waits
            room.release(MAX_QUEUED_BYTES);
            Clients.close(open);
        }
        received = new ArrayBlockingQueue<>(RECEIVED);
        room = new Semaphore(MAX_QUEUED_BYTES);
        cursors.clear();
        gaps.clear();
        gapIsDeferred = false;
    }

    @Override
    public void close() {
        stop();
    }
}
