// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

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
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final TaskContext context;
    private final Settings settings;

    private final Map<String, Consumer<byte[]>> consumers = new HashMap<>();
    private final Map<String, MessageId> done = new HashMap<>();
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
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        stop();
        PulsarClient opened = Connection.open(settings);
        client = opened;
        for (var position : positions.entrySet()) {
            done.put(position.getKey(), id(position.getValue()));
        }
        partitions = lookUp(opened);
        for (int i = context.index(); i < partitions.size(); i += context.count()) {
            String partition = partitions.get(i);
            Consumer<byte[]> consumer = consumer(opened, partition);
            consumers.put(partition, consumer);
            MessageId known = done.get(partition);
            if (known != null) { // committed, and perhaps not acknowledged
                consumer.acknowledgeCumulativeAsync(known);
            }
        }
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
        watchPartitions();
        List<Received> messages = new ArrayList<>();
        Received first = received.poll(1, TimeUnit.SECONDS);
        if (first != null) {
            messages.add(first);
            received.drainTo(messages, BATCH);
            room.release(messages.stream().mapToInt(Received::bytes).sum());
        }
        List<SourceRecord> records = new ArrayList<>(messages.size());
        for (Received each : messages) {
            MessageId before = done.get(each.partition());
            if (Connection.isNonPersistent(each.partition())) {
                records.add(record(each));
            } else if (before == null || before.compareTo(each.message().getMessageId()) < 0) {
                done.put(each.partition(), each.message().getMessageId());
                records.add(record(each));
            }
        }
        return records;
    }

    private SourceRecord record(Received received) {
        Message<byte[]> message = received.message();
        List<Header> headers = new ArrayList<>();
        message.getProperties()
                .forEach((name, value) -> headers.add(new Header(name, value.getBytes(UTF_8))));
        long time = message.getEventTime() > 0 ? message.getEventTime() : message.getPublishTime();
        return new SourceRecord(
                settings.text("topic").replace("${topic}", shortName(received.partition())),
                -1,
                time,
                message.hasKey() ? message.getKeyBytes() : null,
                message.getValue(),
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
            Consumer<byte[]> consumer = consumers.get(entry.getKey());
            if (consumer != null) {
                consumer.acknowledgeCumulativeAsync(id(entry.getValue()));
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
        done.clear();
    }

    @Override
    public void close() {
        stop();
    }
}
