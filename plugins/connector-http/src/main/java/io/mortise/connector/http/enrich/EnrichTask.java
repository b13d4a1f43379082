// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import io.mortise.connector.http.client.AddressGuard.DeniedAddressException;
import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.connector.http.enrich.FailureTriage.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;

/** Keeps several requests in flight, and emits their results in the order of the records. */
final class EnrichTask extends RecordProcessor {
    /** A batch ends early at this much output, which is below the broker's limit. */
    private static final long MAX_OUTPUT_BYTES = 32 << 20;

    /** The later records, and the bytes of a batch, in which the triage seeks a success. */
    private static final int MAX_COMPARED_RECORDS = 16;

    private static final long COMPARED_BYTES = 4 << 20;

    private final TaskContext context;
    private final Clock clock;
    private final Enrichment enrichment;
    private final Pacing pacing;
    private final FailureTriage triage;
    private final int maxResponseBytes;

    /** Waits for the output of each record whose request was sent, oldest first. */
    private final ArrayDeque<Callable<SourceRecord>> inFlight = new ArrayDeque<>();

    private List<SinkRecord> batch = List.of();
    private int sent;
    private long outputBytes;
    private @Nullable Webhook webhook;

    /** The earliest time for the next request, from the server's Retry-After header. */
    private long notBeforeMillis;

    EnrichTask(TaskContext context) {
        super(context);
        this.context = context;
        this.clock = context.plugin().clock();
        this.enrichment = new Enrichment(context.settings());
        this.pacing = new Pacing((int) context.settings().integer("requests.max"));
        this.triage = new FailureTriage(context);
        this.maxResponseBytes = (int) context.settings().integer("response.max.bytes");
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        long wait = notBeforeMillis - clock.wallMillis();
        if (wait > 0) {
            throw new RetriableException(
                    "the server asked to wait for another " + Math.ceilDiv(wait, 1_000) + " s",
                    null);
        }
        // Responses are only copied, so the client's own thread does it without a hand-off.
        webhook = new Webhook(context, Runnable::run);
        return Map.of();
    }

    @Override
    public long maxBatchBytes() {
        return Math.max(pacing.batchBytes(), triage.hasSuspect() ? COMPARED_BYTES : 0);
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        long begunNanos = clock.nanoTime();
        batch = records;
        sent = 0;
        outputBytes = 0;
        try {
            super.put(records, rejections);
        } finally {
            pacing.completed(
                    records.subList(0, sent - inFlight.size()),
                    clock.nanoTime() - begunNanos,
                    outputBytes);
            inFlight.clear(); // After a failure, stop() cancels their requests.
            batch = List.of();
        }
    }

    @Override
    protected void process(SinkRecord record) throws Exception {
        try {
            if (outputBytes > MAX_OUTPUT_BYTES) {
                throw new RetriableException(
                        "the responses have grown; continuing with smaller batches", null);
            }
            while (sent < batch.size() && inFlight.size() < pacing.requests()) {
                inFlight.add(send(batch.get(sent)));
                sent++;
            }
            SourceRecord result = inFlight.remove().call();
            context.output().emit(result);
            outputBytes += result.value() == null ? 0 : result.value().length;
            pacing.succeeded();
        } catch (IOException e) {
            pacing.failed();
            throw new PartialWriteException(
                    record,
                    new IOException(
                            "no answer from " + context.settings().text("url") + ": " + e, e));
        } catch (RetriableException | InterruptedException e) {
            pacing.failed();
            throw new PartialWriteException(record, e);
        }
    }

    private Callable<SourceRecord> send(SinkRecord record)
            throws IOException, DeniedAddressException {
        if (record.value() == null) {
            return () -> enrichment.tombstone(record);
        }
        Request request;
        try {
            request = request(record);
        } catch (IllegalArgumentException invalid) {
            return () -> {
                throw invalid;
            };
        }
        Webhook.Exchange exchange = request.begin();
        return () -> {
            var response = triage.review(request, exchange.await(), this::laterRequests);
            return enrichment.result(record, successfulBody(record, response));
        };
    }

    private Request request(SinkRecord record) {
        byte[] body = enrichment.request(record);
        return new Request(
                Objects.requireNonNull(webhook), id(record, body), body, maxResponseBytes);
    }

    /** Returns the requests of the records after the one whose response is being judged. */
    private List<Request> laterRequests() {
        List<Request> requests = new ArrayList<>();
        for (SinkRecord record : batch.subList(sent - inFlight.size(), batch.size())) {
            try {
                if (record.value() != null && requests.size() < MAX_COMPARED_RECORDS) {
                    requests.add(request(record));
                }
            } catch (IllegalArgumentException _) {
                // That record is rejected in its turn.
            }
        }
        return requests;
    }

    /** The checksum keeps a server from answering a changed request with a cached result. */
    private String id(SinkRecord record, byte[] body) {
        var checksum = new CRC32C();
        checksum.update(body);
        return "%s-%s-%d-%d-%08x"
                .formatted(
                        context.connector(),
                        context.qualifiedTopic(record.topic()),
                        record.partition(),
                        record.offset(),
                        checksum.getValue());
    }

    private byte[] successfulBody(SinkRecord record, HttpResponse<byte[]> response)
            throws RetriableException {
        if (response.statusCode() / 100 == 2) {
            if (response.body().length > maxResponseBytes) {
                throw new IllegalArgumentException(
                        "the response exceeds response.max.bytes, which is " + maxResponseBytes);
            }
            return response.body();
        }
        WebhookResponse answer = Objects.requireNonNull(webhook).classify(response);
        if (answer.meaning() == WebhookResponse.Meaning.INVALID) {
            throw new IllegalArgumentException(answer.text());
        }
        // Earlier results are committed first. The next attempt then fails at its first record.
        if (answer.meaning() == WebhookResponse.Meaning.MISCONFIGURED && outputBytes == 0) {
            throw new RefusedException(Reason.INVALID_CONFIG, answer.text());
        }
        notBeforeMillis = clock.wallMillis() + answer.waitMillis();
        throw new RetriableException(
                "%s (record %s-%d offset %d)"
                        .formatted(
                                answer.text(), record.topic(), record.partition(), record.offset()),
                null);
    }

    @Override
    public void stop() {
        if (webhook != null) {
            webhook.close();
            webhook = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
