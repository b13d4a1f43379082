// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static java.util.Objects.requireNonNullElse;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes batches of records. If transactions are enabled, each batch is committed together with the
 * positions after it.
 */
final class KafkaSinkTask implements SinkTask {
    /** The estimated size of a record without its key, value and headers, in bytes. */
    private static final int OVERHEAD = 100;

    private static final Duration CLOSING = Duration.ofSeconds(2);
    private static final String TRANSACTION_TIMEOUT = "transaction.timeout.ms";

    /** Under a rate limit, a batch holds the bytes of this many seconds. */
    private static final int BURST_SECONDS = 4;

    /**
     * The number of attempts that must fail with an unknown error, after the cluster has accepted
     * another record, before a record is rejected.
     */
    private static final int SUSPECT_ATTEMPTS = 15;

    /** This many refused records of a partition in a row are taken for an outage. */
    private static final int MAX_WITNESSES = 50;

    private final Settings settings;
    private final PositionsTopic positions;
    private final String transactionalId;
    private final long epoch;
    private final boolean tolerant;
    private final boolean samePartition;
    private final boolean transactional;
    private final Bridge bridge;
    private final Clock clock;
    private final Duration transactionTimeout;
    private final BatchLimit batchLimit;

    /** This task's share of the rate limit, or 0 if there is none. */
    private final long bytesPerSecond;

    /** The time from which the rate limit allows the next batch. */
    private long nextBatchNanos;

    private @Nullable KafkaProducer<byte[], byte[]> producer;
    private int maxRequestBytes;

    /**
     * The cluster refused one of several records. Those before {@code firstFailed} were accepted.
     *
     * @param blamesRecord false if the error could also mean an outage
     */
    private record Refusal(int firstFailed, String why, boolean blamesRecord) {}

    KafkaSinkTask(TaskContext context) {
        settings = context.settings();
        positions =
                new PositionsTopic(
                        settings.text(KafkaSink.POSITIONS),
                        context.qualifiedName(),
                        context.index());
        transactionalId = "mortise-" + context.qualifiedName() + "-" + context.index();
        epoch = context.epoch();
        tolerant = settings.text("errors.tolerance").equals("all");
        transactional = settings.flag(KafkaSink.TRANSACTIONS);
        samePartition = settings.text(KafkaSink.PARTITION).equals("same");
        bridge = Bridge.ofSink(context, settings.text("bootstrap.servers"));
        clock = context.plugin().clock();
        String timeout =
                settings.below(KafkaSink.PRODUCER + ".").getOrDefault(TRANSACTION_TIMEOUT, "30000");
        transactionTimeout = Duration.ofMillis(Long.parseLong(timeout.strip()));
        batchLimit = new BatchLimit(transactionTimeout);
        bytesPerSecond = Math.ceilDiv(settings.integer(KafkaSink.RATE), context.count());
        nextBatchNanos = clock.nanoTime();
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        try {
            Map<String, Object> config = Cluster.config(settings, KafkaSink.PRODUCER);
            config.put("acks", "all");
            config.putIfAbsent("max.block.ms", 30_000);
            config.putIfAbsent("linger.ms", 5);
            config.putIfAbsent("compression.type", "lz4");
            maxRequestBytes =
                    Integer.parseInt(config.getOrDefault("max.request.size", 1_048_576).toString());
            return transactional ? takeOver(config, partitions) : connect(config);
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
    }

    private Map<SinkPartition, Long> connect(Map<String, Object> config) {
        producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        return Map.of();
    }

    /** Fences the previous task and returns the positions that it committed. */
    private Map<SinkPartition, Long> takeOver(
            Map<String, Object> config, List<SinkPartition> partitions) throws Exception {
        config.put("transactional.id", transactionalId);
        config.put(TRANSACTION_TIMEOUT, (int) transactionTimeout.toMillis());
        try (var reader =
                positions.open(Cluster.config(settings, KafkaSink.PRODUCER), partitions)) {
            reader.readStable();
            requireLatestTask();
            var made =
                    new KafkaProducer<>(
                            config, new ByteArraySerializer(), new ByteArraySerializer());
            producer = made;
            made.initTransactions(); // ends any open transaction of an earlier task
            reader.readRest();
            requireLatestTask();
            made.beginTransaction();
            positions.claim(epoch, maxRequestBytes).forEach(made::send);
            made.commitTransaction();
            return positions.committed();
        }
    }

    private void requireLatestTask() {
        if (positions.epoch() > epoch) {
            throw new IllegalStateException("a later task of this connector has taken over");
        }
    }

    @Override
    public long maxBatchBytes() {
        return bytesPerSecond == 0
                ? batchLimit.bytes()
                : Math.min(batchLimit.bytes(), bytesPerSecond * BURST_SECONDS);
    }

    @Override
    public void put(List<SinkRecord> batch, Rejections rejections) throws Exception {
        List<SinkRecord> records =
                batch.stream()
                        .filter(it -> !bridge.wouldReturn(it.headers(), remoteName(it)))
                        .toList();
        long bytes = records.stream().mapToLong(this::size).sum();
        awaitRate(bytes - (long) OVERHEAD * records.size());
        long began = clock.nanoTime();
        try {
            deliverAll(records, rejections);
        } catch (RetriableException e) {
            batchLimit.failed();
            boolean late = clock.nanoTime() - began >= transactionTimeout.toNanos();
            throw transactional && late ? timedOut(records.size(), bytes, e) : e;
        }
        batchLimit.succeeded(bytes, clock.nanoTime() - began);
    }

    /** Waits until the rate limit allows a batch, and charges its bytes. */
    private void awaitRate(long bytes) throws InterruptedException {
        if (bytesPerSecond > 0) {
            TimeUnit.NANOSECONDS.sleep(nextBatchNanos - clock.nanoTime());
            nextBatchNanos = clock.nanoTime() + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        }
    }

    /** Names the timeout, which the cluster reports as a newer producer with the same id. */
    private RetriableException timedOut(int records, long bytes, RetriableException failure) {
        String message =
                "%d records with %d bytes were not committed within producer.%s, %d ms"
                        .formatted(
                                records, bytes, TRANSACTION_TIMEOUT, transactionTimeout.toMillis());
        boolean fenced =
                failure.getCause() instanceof ProducerFencedException
                        || failure.getCause() instanceof InvalidProducerEpochException;
        return new RetriableException(
                message
                        + "; "
                        + (fenced ? "the line is slow or was interrupted" : failure.getMessage()),
                failure);
    }

    private void deliverAll(List<SinkRecord> records, Rejections rejections) throws Exception {
        int start = 0;
        for (int i = 0; i < records.size(); i++) {
            int size = size(records.get(i));
            if (size > maxRequestBytes) {
                deliver(records, start, i, rejections);
                String why =
                        "has %d bytes, more than producer.max.request.size, %d"
                                .formatted(size, maxRequestBytes);
                reject(new RejectedRecord(records.get(i), why), rejections);
                start = i + 1;
            }
        }
        deliver(records, start, records.size(), rejections);
    }

    /**
     * Writes records, and halves them after a refusal. Only a record that is refused alone is
     * rejected, because the producer may report the same error for its whole batch or transaction.
     */
    private void deliver(List<SinkRecord> batch, int from, int to, Rejections rejections)
            throws Exception {
        List<SinkRecord> records = batch.subList(from, to);
        Refusal refusal = records.isEmpty() ? null : write(records, records);
        if (refusal == null) {
            return;
        }
        if (records.size() == 1) {
            if (tolerant && !refusal.blamesRecord() && !isRefusedAlone(batch, from)) {
                throw undecided(records.getFirst(), refusal);
            }
            reject(new RejectedRecord(records.getFirst(), refusal.why()), rejections);
            return;
        }
        int start = transactional ? from : from + refusal.firstFailed();
        int middle = (start + to) / 2;
        deliver(batch, start, middle, rejections);
        deliver(batch, middle, to, rejections);
    }

    /**
     * Returns true if the partition of a refused record accepts another record, and then keeps
     * refusing this one. Other partitions prove nothing, because they may be on other brokers.
     */
    private boolean isRefusedAlone(List<SinkRecord> batch, int index) throws Exception {
        ProducerRecord<byte[], byte[]> suspect = outgoing(batch.get(index));
        try {
            int partitions = producer().partitionsFor(suspect.topic()).size();
            int partition = requireNonNullElse(partitionOf(suspect, partitions), 0);
            Predicate<ProducerRecord<byte[], byte[]>> fitsPartition =
                    it ->
                            it.topic().equals(suspect.topic())
                                    && requireNonNullElse(partitionOf(it, partitions), partition)
                                            == partition;
            // Without transactions, repeating any but the newest written record would change the
            // order.
            var witnesses =
                    Stream.concat(
                                    batch.subList(0, index).reversed().stream()
                                            .map(this::outgoing)
                                            .filter(fitsPartition)
                                            .limit(1),
                                    batch.stream()
                                            .skip(index + 1)
                                            .map(this::outgoing)
                                            .filter(fitsPartition))
                            .limit(MAX_WITNESSES);
            for (var witness : witnesses.toList()) {
                if (accepts(partition, witness)) {
                    for (int i = 0; i < SUSPECT_ATTEMPTS; i++) {
                        if (accepts(partition, suspect)) {
                            return false;
                        }
                    }
                    return true;
                }
            }
            return false;
        } catch (KafkaException | ExecutionException e) {
            throw Cluster.explain(e);
        }
    }

    /** Returns the partition that the producer selects, or null if it may select any. */
    private static @Nullable Integer partitionOf(
            ProducerRecord<byte[], byte[]> record, int partitions) {
        if (record.partition() != null || record.key() == null) {
            return record.partition();
        }
        return Utils.toPositive(Utils.murmur2(record.key())) % partitions;
    }

    /** Sends a record as a test, in a transaction that is aborted if transactions are enabled. */
    private boolean accepts(int partition, ProducerRecord<byte[], byte[]> record)
            throws ExecutionException, InterruptedException {
        KafkaProducer<byte[], byte[]> open = producer();
        begin(open);
        Future<RecordMetadata> answer =
                open.send(
                        new ProducerRecord<>(
                                record.topic(),
                                partition,
                                record.timestamp(),
                                record.key(),
                                record.value(),
                                record.headers()));
        open.flush();
        try {
            answer.get();
        } catch (ExecutionException e) {
            if (!isRefusal(e.getCause()) && !isUnexplained(e.getCause())) {
                throw e;
            }
        }
        abort(open);
        return answer.state() == Future.State.SUCCESS;
    }

    private RetriableException undecided(SinkRecord record, Refusal refusal) {
        var failure =
                new RetriableException(
                        "record %s-%d offset %d %s"
                                .formatted(
                                        record.topic(),
                                        record.partition(),
                                        record.offset(),
                                        refusal.why()),
                        null);
        return transactional ? failure : new PartialWriteException(record, failure);
    }

    private KafkaProducer<byte[], byte[]> producer() {
        KafkaProducer<byte[], byte[]> open = producer;
        if (open == null) {
            throw new IllegalStateException("the task is not started");
        }
        return open;
    }

    private void reject(RejectedRecord rejected, Rejections rejections) throws Exception {
        if (!tolerant) {
            throw new RejectedRecordException(rejected);
        }
        rejections.add(List.of(rejected));
        write(List.of(), List.of(rejected.source()));
    }

    private int size(SinkRecord record) {
        int size = OVERHEAD;
        size += record.key() == null ? 0 : record.key().length;
        size += record.value() == null ? 0 : record.value().length;
        for (Header header : bridge.mark(record.headers(), record.topic())) {
            size += header.name().length() + header.value().length + 10;
        }
        return size;
    }

    /**
     * Writes records and positions in one transaction, or only the records if transactions are
     * disabled.
     *
     * @param passed the records that the positions advance past
     * @return null on success, or the refusal that aborted the transaction
     */
    private @Nullable Refusal write(List<SinkRecord> records, List<SinkRecord> passed)
            throws Exception {
        KafkaProducer<byte[], byte[]> open = producer();
        try {
            Map<SinkPartition, Long> next = new HashMap<>();
            for (SinkRecord record : passed) {
                next.put(
                        new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
            }
            begin(open);
            Refusal refused =
                    send(open, records, transactional ? positions.entries(next) : List.of());
            if (refused != null) {
                abort(open);
                return refused;
            }
            if (transactional) {
                open.commitTransaction();
                positions.onCommit(next);
            }
            return null;
        } catch (KafkaException | ExecutionException e) {
            throw Cluster.explain(e);
        }
    }

    private void begin(KafkaProducer<byte[], byte[]> open) {
        if (transactional) {
            open.beginTransaction();
        }
    }

    /**
     * Aborts the transaction. Without transactions, written records remain and may be duplicated.
     */
    private void abort(KafkaProducer<byte[], byte[]> open) {
        if (transactional) {
            open.abortTransaction();
        }
    }

    /**
     * Sends records up to the first failure and waits for the results. A refused record also fails
     * the neighbouring records and the transaction, so a refusal takes precedence over other
     * failures.
     *
     * @param entries the records for the positions topic. Sending them before the wait saves round
     *     trips; if one fails, so does the commit
     * @return the refusal, or null if all records were written
     */
    private @Nullable Refusal send(
            KafkaProducer<byte[], byte[]> open,
            List<SinkRecord> records,
            List<ProducerRecord<byte[], byte[]>> entries)
            throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        Exception failure = null;
        try {
            for (SinkRecord record : records) {
                sent.add(open.send(outgoing(record)));
                if (sent.getLast().state() == Future.State.FAILED) {
                    break; // each further send could block for max.block.ms
                }
            }
            entries.forEach(open::send);
        } catch (KafkaException e) {
            failure = e;
        }
        open.flush();
        int firstFailed = sent.size();
        for (int i = 0; i < sent.size(); i++) {
            try {
                sent.get(i).get();
            } catch (ExecutionException e) {
                firstFailed = Math.min(firstFailed, i);
                if (isRefusal(e.getCause()) || isUnexplained(e.getCause())) {
                    return new Refusal(
                            firstFailed,
                            "is refused by the other cluster: " + e.getCause().getMessage(),
                            isRefusal(e.getCause()));
                }
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return null;
    }

    private static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof RecordTooLargeException
                || failure instanceof InvalidTopicException
                || failure instanceof InvalidTimestampException
                || failure instanceof InvalidRecordException;
    }

    /**
     * Returns true for the errors that name neither a record nor an outage, including unknown
     * codes.
     */
    private static boolean isUnexplained(@Nullable Throwable failure) {
        return failure instanceof UnknownServerException
                || failure instanceof PolicyViolationException
                || failure instanceof InvalidRequestException;
    }

    private String remoteName(SinkRecord record) {
        return settings.text(KafkaSink.TOPIC).replace("${topic}", record.origin());
    }

    private ProducerRecord<byte[], byte[]> outgoing(SinkRecord record) {
        var outgoing =
                new ProducerRecord<>(
                        remoteName(record),
                        samePartition ? record.partition() : null,
                        record.timestampMillis() < 0 ? null : record.timestampMillis(),
                        record.key(),
                        record.value());
        for (Header header : bridge.mark(record.headers(), record.topic())) {
            outgoing.headers().add(header.name(), NullHeaders.valueOf(header));
        }
        return outgoing;
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> to) throws Exception {
        KafkaProducer<byte[], byte[]> open = producer();
        try {
            open.beginTransaction();
            positions.entries(to).forEach(open::send);
            open.commitTransaction();
            positions.onCommit(to);
        } catch (KafkaException e) {
            throw Cluster.explain(e);
        }
    }

    @Override
    public void stop() {
        if (producer != null) {
            producer.close(CLOSING); // ends an open transaction, which blocks remote consumers
            producer = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
