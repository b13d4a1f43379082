// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;

import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException.InvalidMessageException;
import org.apache.pulsar.client.api.PulsarClientException.NotAllowedException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the records of each partition with a separate producer. With deduplication, the producer
 * name and sequence number identify a record, so Pulsar can drop duplicates.
 */
final class PulsarSinkTask implements SinkTask {

    private final TaskContext context;
    private final Settings settings;
    private final Map<Route, Sender> producers = new HashMap<>();
    private @Nullable PulsarClient client;

    /** Null without deduplication: Pulsar names the producers and numbers their messages. */
    private @Nullable ProducerNames names;

    private long largestTakenBytes;

    /** The number of records of the current batch that were acknowledged or rejected. */
    private int completed;

    /**
     * Identifies a producer. One dead-letter partition may hold records of several origin topics.
     */
    private record Route(String origin, int partition, String producerName) {}

    /**
     * A producer whose batches hold only one key each, because a Key_Shared subscription gives a
     * whole batch to the consumer of its first key.
     */
    private static final class Sender {
        private final Producer<byte[]> producer;

        private byte @Nullable [] batchKey;

        Sender(Producer<byte[]> producer) {

            this.producer = producer;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // Each message reports its own failure.
        TypedMessageBuilder<byte[]> newMessage(byte @Nullable [] key) {
            if (!Arrays.equals(key, batchKey)) {
                producer.flushAsync();
                batchKey = key;
            }
            return producer.newMessage();
        }
    }

    PulsarSinkTask(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        stop();
        client = Connection.open(settings);
        largestTakenBytes = 0;
        names =
                settings.flag("deduplication")
                        ? new ProducerNames(
                                context.qualifiedName(),
                                context.journal("producers"),
                                context.journal("topics"))
                        : null;
        if (!partitions.isEmpty()) {
            Connection.reach(client, target(partitions.getFirst().topic()));
        }
        return Map.of();
    }

    private String target(String origin) {
        return settings.text("pulsar.topic").replace("${topic}", origin);
    }

    private Route route(SinkRecord record) {
        String name = "";
        if (names != null) {
            var partition = new SinkPartition(record.topic(), record.partition());
            name =
                    names.of(
                            record,
                            context.qualifiedTopic(record.topic()),
                            context.logBranch(partition, record.offset()));
        }
        return new Route(record.origin(), record.partition(), name);
    }

    private Sender producer(Route route) throws RetriableException, InterruptedException {
        Sender known = producers.get(route);
        if (known != null) {
            return known;
        }
        String topic = target(route.origin());
        // No send timeout: if a message timed out while later ones arrived, Pulsar would drop its
        // retry as a duplicate.
        ProducerBuilder<byte[]> builder =
                Objects.requireNonNull(client, "put before start")
                        .newProducer(Schema.BYTES)
                        .topic(topic)
                        .messageRouter(new StableRouter(route.partition()))
                        .maxPendingMessages(PulsarSink.MAX_BATCH_RECORDS)
                        .blockIfQueueFull(true)
                        .sendTimeout(0, TimeUnit.SECONDS);
        if (names != null) {
            // Pulsar drops a whole batch whose first message is a duplicate.
            builder.producerName(route.producerName()).enableBatching(false);
        }
        var made = new Sender(Connection.answer("cannot send to " + topic, builder.createAsync()));
        producers.put(route, made);
        return made;
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        completed = 0;
        try {
            deliver(records, rejections);
        } catch (RetriableException e) {
            throw completed == 0 ? e : new PartialWriteException(records.get(completed), e);
        }
    }

    private void deliver(List<SinkRecord> records, Rejections rejections) throws Exception {
        List<Outgoing> pending = new ArrayList<>(records.size());
        for (SinkRecord record : records) {
            Map<String, String> properties;
            try {
                properties = properties(record);
            } catch (IllegalArgumentException e) {
                drain(pending, rejections);
                reject(record, String.valueOf(e.getMessage()), rejections);
                continue;
            }
            // A message that may be too large is sent alone: if it were retried after a later one,
            // Pulsar would drop it as a duplicate.
            boolean alone = size(record) > largestTakenBytes;
            Route route = route(record);
            // A new producer must not overtake the partition's previous one.
            if (alone || !producers.containsKey(route)) {
                drain(pending, rejections);
            }
            pending.add(new Outgoing(record, properties, producer(route)));
            if (alone) {
                drain(pending, rejections);
            }
        }
        drain(pending, rejections);
    }

    /** Sends the pending records, and handles the responses in the order of the log. */
    private void drain(List<Outgoing> pending, Rejections rejections) throws Exception {
        for (Outgoing each :
                names == null && settings.flag("batch.by.key") ? groupedByKey(pending) : pending) {
            each.answer = send(each.sender, each.record, each.properties);
        }
        for (Outgoing each : pending) {
            String why = each.refused();
            if (why == null) {
                largestTakenBytes = Math.max(largestTakenBytes, size(each.record));
                completed++;
            } else {
                reject(each.record, why, rejections);
            }
        }
        pending.clear();
    }

    /** Makes the records of each key consecutive, and keeps their order. */
    private static List<Outgoing> groupedByKey(List<Outgoing> records) {
        Map<@Nullable ByteBuffer, List<Outgoing>> groups = new LinkedHashMap<>();
        for (Outgoing each : records) {
            byte[] key = each.record.key();
            groups.computeIfAbsent(
                            key == null ? null : ByteBuffer.wrap(key), _ -> new ArrayList<>())
                    .add(each);
        }
        return groups.values().stream().flatMap(List::stream).toList();
    }

    private void reject(SinkRecord record, String why, Rejections rejections)
            throws RejectedRecordException {
        var rejected = new RejectedRecord(record, why);
        if (!settings.text("errors.tolerance").equals("all")) {
            throw new RejectedRecordException(rejected);
        }
        rejections.add(List.of(rejected));
        completed++;
    }

    private static long size(SinkRecord record) {
        long size = record.key() == null ? 0 : record.key().length;
        for (Header header : record.headers()) {
            size += header.name().length() + header.value().length;
        }
        return size + (record.value() == null ? 0 : record.value().length);
    }

    private CompletableFuture<MessageId> send(
            Sender sender, SinkRecord record, Map<String, String> properties) {
        TypedMessageBuilder<byte[]> message = sender.newMessage(record.key()).value(record.value());
        if (names != null) {
            message.sequenceId(record.offset());
        }
        if (record.timestampMillis() > 0) {
            message.eventTime(record.timestampMillis());
        }
        byte[] key = record.key();
        if (key != null) {
            String text = text(key);
            if (text == null) {
                message.keyBytes(key);
            } else {
                message.key(text);
            }
        }
        return message.properties(properties).sendAsync();
    }

    private Map<String, String> properties(SinkRecord record) {
        Map<String, String> properties = new HashMap<>();
        for (Header header : record.headers()) {
            String text = text(header.value());
            if (text == null) {
                UnsupportedHeaders.of(settings).handle(header.name(), "is not UTF-8");
            } else if (properties.put(header.name(), text) != null) {
                UnsupportedHeaders.of(settings).handle(header.name(), "is repeated");
            }
        }
        return properties;
    }

    private static @Nullable String text(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException none) {
            return null;
        }
    }

    /** A record that is about to be sent, or in flight. */
    private static final class Outgoing {
        private final SinkRecord record;
        private final Map<String, String> properties;
        private final Sender sender;
        private @Nullable CompletableFuture<MessageId> answer;

        Outgoing(SinkRecord record, Map<String, String> properties, Sender sender) {
            this.record = record;
            this.properties = properties;
            this.sender = sender;
        }

        /**
         * Waits for the response. Returns the reason for a permanent rejection, or null on success.
         */
        @Nullable String refused() throws RetriableException, InterruptedException {
            try {
                Connection.answer("cannot send", Objects.requireNonNull(answer));
                return null;
            } catch (RetriableException e) {
                // NotAllowed is the only error with which the server fails a single message. The
                // client handles the others by connecting again.
                if (e.getCause() instanceof InvalidMessageException
                        || e.getCause() instanceof NotAllowedException) {
                    return String.valueOf(e.getCause().getMessage());
                }
                throw e;
            }
        }
    }

    @Override
    public void stop() {
        producers.clear();
        PulsarClient open = client;
        client = null;
        if (open != null) {
            Clients.close(open);
        }
    }

    @Override
    public void close() {
        stop();
    }
}
