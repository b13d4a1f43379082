// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.connector.kafkaconnect.record.Consumed;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.runtime.InternalSinkRecord;
import org.apache.kafka.connect.runtime.errors.ProcessingContext;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A started sink task with its assigned partitions. Must be used on the task's thread, with the
 * plugin's loader as the context class loader.
 */
final class SinkRun {
    private static final Logger LOG = LoggerFactory.getLogger(SinkRun.class);

    /**
     * How long a put is retried with the same records, as in Kafka's worker, before its retriable
     * failure is passed to the broker.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 100;

    private final TaskResources<SinkRecord> bench;
    private final Clock clock;
    private final SinkTask task;
    private final Collection<TopicPartition> assigned;
    private final HostedSinkTaskContext surroundings;
    private final ErrantRecords errantRecords = new ErrantRecords();
    private final boolean tolerant;
    private final long commitNanos;

    /** The task's consumer group membership, or null if the broker stores its positions. */
    private final @Nullable GroupMember member;

    /**
     * True if the task overrides neither preCommit nor flush, so that records count as durable once
     * put returns.
     */
    private final boolean writesAtOnce;

    /** The offset after the last record that was passed to the task, by partition. */
    private final Map<TopicPartition, Long> put = new HashMap<>();

    /** The offset after the last durable record, by partition. */
    private final Map<TopicPartition, Long> safe = new HashMap<>();

    private long lastCommit;

    /** Whether nothing was put since the last {@link #flush}. */
    private boolean idle;

    private boolean closed;

    SinkRun(
            TaskResources<SinkRecord> bench,
            Map<String, String> config,
            Collection<TopicPartition> assigned,
            long commitMillis,
            Clock clock)
            throws ReflectiveOperationException {
        this.bench = bench;
        this.clock = clock;
        this.lastCommit = clock.nanoTime();
        this.task = bench.connector().task(SinkTask.class);
        this.assigned = List.copyOf(assigned);
        this.tolerant = bench.definition().tolerant();
        this.commitNanos = TimeUnit.MILLISECONDS.toNanos(commitMillis);
        this.member =
                GroupMember.isNeededBy(bench.definition().type().getName())
                        ? new GroupMember(bench.definition(), assigned)
                        : null;
        this.surroundings =
                new HostedSinkTaskContext(
                        config,
                        assigned,
                        tolerant ? errantRecords : null,
                        bench.parts().metrics(),
                        member);
        this.writesAtOnce = inherits("preCommit") && inherits("flush");
    }

    private boolean inherits(String method) throws ReflectiveOperationException {
        return task.getClass().getMethod(method, Map.class).getDeclaringClass() == SinkTask.class;
    }

    void start() throws InterruptedException {
        task.initialize(surroundings);
        task.start(surroundings.configs());
        if (member != null) {
            member.join();
            surroundings.offset(member.committed());
        }
        task.open(assigned);
    }

    /** Changes the offsets that the task's consumer group stores. */
    void moveTo(Map<SinkPartition, Long> positions) {
        Objects.requireNonNull(member, "the task has no consumer group").commit(positions);
    }

    /** Returns and clears the offsets that the task asked to seek to. */
    Map<TopicPartition, Long> takeRewinds() {
        return surroundings.takeRewinds();
    }

    void put(List<io.mortise.spi.connector.SinkRecord> records, Rejections rejections)
            throws Exception {
        bench.connector().check();
        errantRecords.to(rejections);
        idle = false;
        List<SinkRecord> batch = new ArrayList<>(records.size());
        RejectedRecord stopped = null;
        int taken = 0;
        for (var record : records) {
            if (member != null && !record.topic().equals(record.origin())) {
                throw new ConnectException(
                        "dead letters cannot be replayed to a sink that commits its own offsets:"
                                + " publish them to "
                                + record.origin());
            }
            try {
                convert(record, batch);
            } catch (RuntimeException unconvertible) {
                if (Failures.isTransient(unconvertible)) {
                    throw unconvertible;
                }
                if (!tolerant) {
                    stopped = new RejectedRecord(record, Failures.describe(unconvertible));
                    break;
                }
                errantRecords.add(record, unconvertible);
            }
            taken++;
        }
        deliver(batch);
        errantRecords.handOver();
        for (var record : records.subList(0, taken)) {
            put.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
        }
        if (stopped != null) {
            stopAt(stopped);
        }
    }

    /**
     * Fails at a rejected record. The task is flushed first, because all earlier records must be
     * durable by then and it may have buffered them.
     */
    private void stopAt(RejectedRecord stopped) throws Exception {
        if (!flush(true).equals(put)) {
            io.mortise.spi.connector.SinkRecord record = stopped.source();
            throw new ConnectException(
                    "%s-%d offset %d was rejected, and not all earlier records have been written: %s"
                            .formatted(
                                    record.topic(),
                                    record.partition(),
                                    record.offset(),
                                    stopped.why()));
        }
        throw new RejectedRecordException(stopped);
    }

    private void convert(io.mortise.spi.connector.SinkRecord record, List<SinkRecord> into) {
        var consumed = new Consumed(record);
        SinkRecord transformed = bench.transforms().apply(bench.converters().toConnect(consumed));
        if (transformed != null) {
            into.add(new InternalSinkRecord(new ProcessingContext<>(consumed), transformed));
        }
    }

    /**
     * Passes a batch to the task. Records of paused partitions are held back, and the task receives
     * empty batches until it resumes those partitions.
     */
    private void deliver(List<SinkRecord> batch) throws InterruptedException {
        List<SinkRecord> waiting = batch;
        boolean first = true;
        while (first || !waiting.isEmpty()) {
            List<SinkRecord> now = new ArrayList<>();
            List<SinkRecord> later = new ArrayList<>();
            for (SinkRecord record : waiting) {
                (surroundings.isPaused(partitionOf(record)) ? later : now).add(record);
            }
            if (!first && now.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
            putWithRetries(now);
            waiting = later;
            first = false;
        }
    }

    private static TopicPartition partitionOf(SinkRecord record) {
        return new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
    }

    private void putWithRetries(List<SinkRecord> records) throws InterruptedException {
        long begun = clock.nanoTime();
        while (true) {
            try {
                task.put(new ArrayList<>(records));
                return;
            } catch (RetriableException again) {
                if (clock.nanoTime() - begun > PATIENCE_NANOS) {
                    throw again;
                }
                LOG.debug("Retrying put after a retriable failure", again);
                TimeUnit.MILLISECONDS.sleep(surroundings.takeTimeout(RETRY_MILLIS));
            }
        }
    }

    /**
     * Returns the offset after the last durable record of each partition.
     *
     * @param last whether to ask the task to commit even if the commit interval has not elapsed
     */
    Map<TopicPartition, Long> flush(boolean last) throws Exception {
        bench.connector().check();
        if (idle && !last) {
            putWithRetries(List.of()); // lets buffering sinks check their flush timers
        }
        idle = true;
        boolean asked = surroundings.takeCommitRequest();
        if (member != null) {
            safe.putAll(member.committed());
        } else if (writesAtOnce) {
            safe.putAll(put);
        } else if (last || asked || clock.nanoTime() - lastCommit >= commitNanos) {
            commit();
            lastCommit = clock.nanoTime();
        }
        errantRecords
                .handOver(); // stores records rejected during the commit before offsets advance
        return safe;
    }

    private void commit() {
        if (put.isEmpty()) {
            return;
        }
        // Some tasks look up every assigned partition, including those without records.
        Map<TopicPartition, OffsetAndMetadata> current = new HashMap<>();
        assigned.forEach(partition -> current.put(partition, new OffsetAndMetadata(0)));
        put.forEach((partition, next) -> current.put(partition, new OffsetAndMetadata(next)));
        Map<TopicPartition, OffsetAndMetadata> theirs;
        try {
            theirs = task.preCommit(new HashMap<>(current));
        } catch (RuntimeException failed) {
            // Kafka's worker rewinds to the committed offsets after any failure.
            throw new RetriableException("the sink task failed to commit its records", failed);
        }
        theirs.forEach(
                (partition, offset) -> {
                    long next = put.getOrDefault(partition, 0L);
                    if (!assigned.contains(partition) && !put.containsKey(partition)) {
                        LOG.warn(
                                "Connector {} commits {}, which it does not read, so its position"
                                    + " does not move; it may not support transforms that rename"
                                    + " topics",
                                bench.definition().name(),
                                partition);
                    } else if (offset.offset() > next) {
                        LOG.warn(
                                "Ignoring commit of {} at undelivered offset {}",
                                partition,
                                offset.offset());
                    } else if (put.containsKey(partition)) {
                        safe.put(partition, offset.offset());
                    }
                });
    }

    /** Closes the task's partitions, after which it receives no more records. */
    void close() {
        if (!closed) {
            closed = true;
            task.close(assigned);
        }
    }

    void stop() {
        try (var _ = member) {
            task.stop();
        }
    }
}
