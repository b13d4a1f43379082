// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.lake.Clients;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Uploads each value before it emits the reference. A repeated upload writes the same bytes under
 * the same name, so neither a retry nor a deposed node can change what a reference points to.
 */
final class OffloadTask extends RecordProcessor {
    /** Keeps batches short, because each record takes a request. */
    private static final long MAX_BATCH_BYTES = 64 << 10;

    private final Settings settings;
    private final Output output;
    private @Nullable S3Client client;

    OffloadTask(TaskContext context) {
        super(context);
        this.settings = context.settings();
        this.output = context.output();
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        client = Clients.open(settings);
        Clients.findBucket(client, settings.text("bucket"));
        return Map.of();
    }

    @Override
    public long maxBatchBytes() {
        return MAX_BATCH_BYTES;
    }

    @Override
    protected void process(SinkRecord record) throws PartialWriteException {
        ObjectReference reference = ObjectReference.of(settings, record);
        if (reference == null) {
            emit(record, record.value(), record.headers());
            return;
        }
        try {
            upload(reference, Objects.requireNonNull(record.value()));
        } catch (SdkException e) {
            throw new PartialWriteException(
                    record, Clients.translated("cannot write " + reference.name(), e));
        }
        emit(record, reference.json().getBytes(UTF_8), ObjectReference.headers(record));
    }

    private void upload(ObjectReference reference, byte[] value) {
        Duration timeout = Clients.uploadTimeout(settings, value.length);
        var request =
                PutObjectRequest.builder()
                        .bucket(reference.bucket())
                        .key(reference.name())
                        .contentType(reference.contentType())
                        .overrideConfiguration(it -> it.apiCallTimeout(timeout))
                        .build();
        // RequestBody.fromBytes would copy the value.
        var body =
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(value),
                        value.length,
                        reference.contentType());
        Objects.requireNonNull(client).putObject(request, body);
    }

    private void emit(SinkRecord record, byte @Nullable [] value, List<Header> headers) {
        output.emit(
                new SourceRecord(
                        settings.text("output.topic"),
                        -1,
                        record.timestampMillis(),
                        record.key(),
                        value,
                        headers,
                        null));
    }

    @Override
    public void stop() {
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
