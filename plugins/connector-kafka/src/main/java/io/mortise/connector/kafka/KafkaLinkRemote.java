// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.LinkRemote.Slice;
import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.RefusedWriteException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** Reads and writes the source of a link on request. Each client is created at its first use. */
final class KafkaLinkRemote implements LinkRemote {
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final Duration CLOSING = Duration.ofSeconds(2);

    private final Settings settings;
    private final String transactionalPrefix;
    private final String transactionalId;
    private @Nullable Admin admin;
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private @Nullable KafkaProducer<byte[], byte[]> producer;

    KafkaLinkRemote(TaskContext context) {
        settings = context.settings();
        transactionalPrefix = "mortise-" + context.qualifiedName() + "-";
        transactionalId = transactionalPrefix + context.index();
    }

    private static <T> T explained(Callable<T> request) throws Exception {
        try {
            return request.call();
        } catch (KafkaException | ExecutionException e) {
            throw Cluster.explain(e);
        }
    }

    private Admin admin() {
        if (admin == null) {
            admin = Admin.create(LinkClients.admin(settings));
        }
        return admin;
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        if (consumer == null) {
            Map<String, Object> config = LinkClients.consumer(settings);
            // The prefetch at the end of one partition delays the first fetch of the next.
            config.put("fetch.max.wait.ms", 20);
            consumer =
                    new KafkaConsumer<>(
                            config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }
        return consumer;
    }

    @Override
    public List<RemoteTopic> topics(Predicate<String> filter) throws Exception {
        return explained(
                () -> new RemoteTopics(admin(), settings).describe(filter, new HashMap<>()));
    }

    @Override
    public Map<String, String> unreadableTopics(Predicate<String> filter) throws Exception {
        Map<String, String> omitted = new TreeMap<>();
        explained(() -> new RemoteTopics(admin(), settings).describe(filter, omitted));
        return omitted;
    }

    @Override
    public List<RemoteGroup> groups(Set<String> named, Predicate<String> others) throws Exception {
        return explained(() -> RemoteGroups.describe(admin(), named, others));
    }

    @Override
    public List<MissingRight> missingRights(Set<String> topics, Set<String> groups)
            throws Exception {
        return explained(() -> ReturnRights.missing(admin(), transactionalPrefix, topics, groups));
    }

    @Override
    public Slice read(String topic, int partition, long offset) throws Exception {
        return explained(() -> read(new TopicPartition(topic, partition), offset));
    }

    private Slice read(TopicPartition from, long offset)
            throws ExecutionException, InterruptedException {
        KafkaConsumer<byte[], byte[]> reader = consumer();
        if (!reader.assignment().contains(from) || reader.position(from) != offset) {
            reader.assign(List.of(from));
            reader.seek(from, offset);
        }
        try {
            List<SinkRecord> records =
                    reader.poll(WAIT).records(from).stream()
                            .map(KafkaLinkRemote::incoming)
                            .toList();
            return new Slice(offset, reader.position(from), records);
        } catch (OffsetOutOfRangeException e) {
            long start = new RemoteTopics(admin(), settings).startOffset(from);
            if (start <= offset) {
                throw e;
            }
            return new Slice(start, start, List.of());
        }
    }

    private static SinkRecord incoming(ConsumerRecord<byte[], byte[]> record) {
        return new SinkRecord(
                record.topic(),
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.key(),
                record.value(),
                LinkClients.headers(record));
    }

    @Override
    public void fence() throws Exception {
        explained(
                () -> {
                    producer =
                            new KafkaProducer<>(
                                    LinkClients.producer(settings, transactionalId),
                                    new ByteArraySerializer(),
                                    new ByteArraySerializer());
                    producer.initTransactions();
                    return true;
                });
    }

    @Override
    public long[] write(List<SinkRecord> records) throws Exception {
        KafkaProducer<byte[], byte[]> writer = Objects.requireNonNull(producer);
        try {
            return send(writer, records);
        } catch (KafkaException | ExecutionException e) {
            Exception failure = Cluster.explain(e);
            if (!(failure instanceof IllegalStateException)) {
                throw failure;
            }
            try {
                writer.abortTransaction();
            } catch (KafkaException unusable) {
                throw Cluster.explain(unusable);
            }
            throw new RefusedWriteException(
                    String.valueOf(failure.getMessage()), !isAboutContent(failure.getCause()), e);
        }
    }

    private static boolean isAboutContent(@Nullable Throwable cause) {
        return cause instanceof InvalidRecordException
                || cause instanceof InvalidTimestampException
                || cause instanceof RecordTooLargeException
                || cause instanceof RecordBatchTooLargeException;
    }

    private static long[] send(KafkaProducer<byte[], byte[]> writer, List<SinkRecord> records)
            throws ExecutionException, InterruptedException {
        writer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (SinkRecord record : records) {
            sent.add(writer.send(outgoing(record)));
            if (sent.getLast().state() == Future.State.FAILED) {
                sent.getLast().get(); // Each further send could block for max.block.ms.
            }
        }
        writer.flush();
        long[] offsets = new long[sent.size()];
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = sent.get(i).get().offset();
        }
        return offsets;
    }

    private static ProducerRecord<byte[], byte[]> outgoing(SinkRecord record) {
        var outgoing =
                new ProducerRecord<>(
                        record.topic(),
                        record.partition(),
                        record.timestampMillis() < 0 ? null : record.timestampMillis(),
                        record.key(),
                        record.value());
        record.headers().forEach(it -> outgoing.headers().add(it.name(), NullHeaders.valueOf(it)));
        return outgoing;
    }

    @Override
    public void commit() throws Exception {
        explained(
                () -> {
                    Objects.requireNonNull(producer).commitTransaction();
                    return true;
                });
    }

    @Override
    public Map<String, List<GroupOffset>> committedOffsets(Set<String> groups) throws Exception {
        Set<String> forbidden = new TreeSet<>();
        var offsets = explained(() -> RemoteGroups.offsets(admin(), groups, forbidden));
        if (!forbidden.isEmpty()) {
            throw new IllegalStateException(
                    "the link's user needs Describe on these groups in the source: " + forbidden);
        }
        return offsets;
    }

    @Override
    public void commitOffsets(String group, List<GroupOffset> offsets) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> request = new HashMap<>();
        for (GroupOffset offset : offsets) {
            request.put(
                    new TopicPartition(offset.topic(), offset.partition()),
                    new OffsetAndMetadata(offset.offset(), offset.metadata()));
        }
        try {
            admin().alterConsumerGroupOffsets(group, request).all().get();
        } catch (KafkaException | ExecutionException e) {
            if (e.getCause() instanceof UnknownMemberIdException) {
                throw new IllegalStateException(
                        "group '%s' has members in the source. Stop them first".formatted(group));
            }
            if (e.getCause() instanceof AuthorizationException) {
                throw new IllegalStateException(
                        "the link's user needs Read on group '%s' and its topics in the source"
                                .formatted(group));
            }
            throw Cluster.explain(e);
        }
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close(CLOSING); // Aborts an open transaction, which blocks remote consumers.
        }
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }
}
