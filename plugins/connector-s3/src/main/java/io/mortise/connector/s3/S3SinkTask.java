// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.lake.Clients;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Buffers the records of each partition and writes them as an object named after the first record.
 * Existing objects are never overwritten. If an earlier task wrote the object but failed before its
 * position was stored, this task resumes at the next offset in the object's metadata.
 */
final class S3SinkTask implements SinkTask {
    private static final String NEXT_OFFSET = "mortise-next-offset";
    private static final String CONNECTOR = "mortise-connector";
    private static final String FIRST_TIMESTAMP = "mortise-first-timestamp";
    private static final String BRANCH = "mortise-branch";
    private static final int PRECONDITION_FAILED = 412;

    /** The limit for all buffered objects together. Above it, the largest is written early. */
    private static final long MAX_GATHERED_BYTES = 128 << 20;

    private final TaskContext context;
    private final Settings settings;
    private final ObjectFormat format;
    private final Map<SinkPartition, ObjectBody> open = new HashMap<>();
    private final Map<SinkPartition, Long> safe = new HashMap<>();

    /** The next offsets of existing objects that contain records this task has not received yet. */
    private final Map<SinkPartition, Long> writtenAhead = new HashMap<>();

    private @Nullable S3Client client;

    /**
     * The reason why the task must restart. Thrown after {@link #flush} has returned the positions
     * to resume from.
     */
    private @Nullable RetriableException end;

    private boolean answered;

    S3SinkTask(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
        this.format =
                settings.text("object.format").equals("parquet")
                        ? new ParquetFormat(settings)
                        : new RecordLines(settings);
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        stop();
        S3Client opened = Clients.open(settings);
        client = opened;
        Clients.findBucket(opened, settings.text("bucket"));
        return Map.of();
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        failIfEnded();
        List<RejectedRecord> rejected = new ArrayList<>();
        RejectedRecord stopped = null;
        refuseRouted(records);
        for (SinkRecord record : records) {
            if (end != null || stopped != null) {
                break;
            }
            var partition = new SinkPartition(record.topic(), record.partition());
            if (isWritten(partition, record)) {
                continue;
            }
            ObjectBody object = object(partition, record);
            try {
                object.add(record);
            } catch (RecordMappingException invalid) {
                var reject = new RejectedRecord(record, String.valueOf(invalid.getMessage()));
                if (settings.text("errors.tolerance").equals("all")) {
                    rejected.add(reject);
                    object.pass(record);
                } else {
                    stopped = reject;
                }
            }
            if (full(object)) {
                report(rejected, rejections); // a task that finds the object skips these records

                write(partition, object);
            }
        }
        report(rejected, rejections);
        if (stopped != null) {
            writeAll();
            if (end == null) {
                throw new RejectedRecordException(stopped);
            }
        }
    }

    /**
     * Rejects rerouted records, because exactly-once delivery needs object names that are derived
     * from the source partition.
     */
    private void refuseRouted(List<SinkRecord> records) {
        if (context.transformed()) {
            Set<String> read = Set.copyOf(context.topics());
            if (records.stream()
                    .anyMatch(it -> !it.origin().equals(it.topic()) && read.contains(it.topic()))) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "a transform changes the topic, which the S3 sink does not"
                                + " support: remove it, and set object.name");
            }
        }
    }

    private static void report(List<RejectedRecord> rejected, Rejections rejections) {
        if (!rejected.isEmpty()) {
            rejections.add(List.copyOf(rejected));
            rejected.clear();
        }
    }

    /**
     * Returns true if an existing object contains the record. The position advances only at the end
     * of that object, because the next object would otherwise overlap it.
     */
    private boolean isWritten(SinkPartition partition, SinkRecord record) {
        Long behind = writtenAhead.get(partition);
        if (behind == null) {
            return false;
        }
        if (record.offset() + 1 >= behind) {
            writtenAhead.remove(partition);
            safe.put(partition, behind);
        }
        return record.offset() < behind;
    }

    private ObjectBody object(SinkPartition partition, SinkRecord record) throws IOException {
        ObjectBody known = open.get(partition);
        if (known != null && known.records() > 0) {
            return known;
        }
        String name = ObjectName.of(settings.text("object.name"), record, format.ending());
        var begun = new ObjectBody(name, record, format.begin(), now());
        open.put(partition, begun);
        return begun;
    }

    private long now() {
        return context.plugin().clock().nanoTime();
    }

    private boolean full(ObjectBody object) {
        return object.records() >= settings.integer("object.max.records")
                || object.plainBytes() >= settings.integer("object.max.bytes");
    }

    private boolean old(ObjectBody object) {
        return object.ageNanos(now())
                >= TimeUnit.MILLISECONDS.toNanos(settings.integer("object.max.age.ms"));
    }

    @Override
    public Map<SinkPartition, Long> flush() throws Exception {
        if (answered) {
            failIfEnded();
        }
        for (var entry : List.copyOf(open.entrySet())) {
            if (old(entry.getValue())) {
                write(entry.getKey(), entry.getValue());
            }
        }
        while (gathered() > MAX_GATHERED_BYTES) {
            var greatest =
                    open.entrySet().stream()
                            .max(Comparator.comparingLong(it -> it.getValue().plainBytes()))
                            .orElseThrow();
            write(greatest.getKey(), greatest.getValue());
        }
        open.forEach(
                (partition, object) ->
                        safe.put(
                                partition,
                                object.records() == 0
                                        ? object.nextOffset()
                                        : object.firstOffset()));
        answered = end != null;
        return Map.copyOf(safe);
    }

    private long gathered() {
        return open.values().stream().mapToLong(ObjectBody::plainBytes).sum();
    }

    private void failIfEnded() throws RetriableException {
        if (end != null) {
            throw end;
        }
    }

    private void writeAll() throws IOException, RetriableException {
        for (var entry : List.copyOf(open.entrySet())) {
            write(entry.getKey(), entry.getValue());
        }
    }

    private void write(SinkPartition partition, ObjectBody object)
            throws IOException, RetriableException {
        if (object.records() > 0) {
            long behind = store(partition, object);
            if (behind > object.nextOffset()) {
                writtenAhead.put(partition, behind);
                behind = object.firstOffset();
            } else if (behind < object.nextOffset() && end == null) {
                end =
                        new RetriableException(
                                object.name()
                                        + " already exists and ends before offset "
                                        + behind
                                        + ": resuming from that offset",
                                null);
            }
            safe.put(partition, behind);
        } else {
            safe.put(partition, object.nextOffset());
        }
        open.remove(partition);
    }

    /** Uploads an object unless it exists, and returns the next offset of the stored object. */
    private long store(SinkPartition partition, ObjectBody object)
            throws IOException, RetriableException {
        S3Client to = Objects.requireNonNull(client, "put before start");
        String bucket = settings.text("bucket");
        byte[] body = object.finish();
        Duration timeout = Clients.uploadTimeout(settings, body.length);
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(bucket)
                        .key(object.name())
                        .ifNoneMatch("*")
                        .overrideConfiguration(it -> it.apiCallTimeout(timeout))
                        .contentType(format.contentType())
                        .contentEncoding(format.contentEncoding())
                        .metadata(metadata(partition, object))
                        .build();
        try {
            to.putObject(request, RequestBody.fromBytes(body));
            return object.nextOffset();
        } catch (SdkException failure) {
            if (failure instanceof S3Exception answer
                    && answer.statusCode() == PRECONDITION_FAILED) {
                return endOf(to, bucket, partition, object);
            }
            throw Clients.translated("cannot write " + object.name(), failure);
        }
    }

    private Map<String, String> metadata(SinkPartition partition, ObjectBody object) {
        Map<String, String> metadata = new HashMap<>();
        metadata.put(NEXT_OFFSET, Long.toString(object.nextOffset()));
        metadata.put(FIRST_TIMESTAMP, Long.toString(object.firstMillis()));
        metadata.put(CONNECTOR, context.qualifiedName());
        String branch = context.logBranch(partition, object.nextOffset() - 1);
        if (!branch.isEmpty()) {
            metadata.put(BRANCH, branch);
        }
        return metadata;
    }

    private long endOf(S3Client from, String bucket, SinkPartition partition, ObjectBody object)
            throws RetriableException {
        String name = object.name();
        try {
            Map<String, String> found =
                    from.headObject(it -> it.bucket(bucket).key(name)).metadata();
            String next = found.get(NEXT_OFFSET);
            String writer = found.get(CONNECTOR);
            // Objects of release 0.4.0 have the plain name of their connector.
            if (next == null
                    || !(context.qualifiedName().equals(writer)
                            || context.connector().equals(writer))) {
                throw new RefusedException(
                        Reason.RESOURCE_EXISTS,
                        "object "
                                + name
                                + " already exists and is not this connector's: give"
                                + " object.name a unique prefix");
            }
            if (!Long.toString(object.firstMillis()).equals(found.get(FIRST_TIMESTAMP))) {
                throw new RefusedException(
                        Reason.RESOURCE_EXISTS,
                        "object "
                                + name
                                + " holds other records, for example because the topic"
                                + " was recreated: give object.name another prefix");
            }
            long nextOffset = Long.parseLong(next);
            if (!context.logBranch(partition, nextOffset - 1)
                    .equals(found.getOrDefault(BRANCH, ""))) {
                throw new RefusedException(
                        Reason.RESOURCE_EXISTS,
                        "object "
                                + name
                                + " holds records that the log has lost, for example by a restore"
                                + " or a power cut, and new records reuse their offsets: give"
                                + " object.name another prefix");
            }
            return nextOffset;
        } catch (SdkException failure) {
            throw Clients.translated("cannot read the metadata of " + name, failure);
        }
    }

    @Override
    public void stop() {
        open.clear();
        safe.clear();
        writtenAhead.clear();
        end = null;
        answered = false;
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
