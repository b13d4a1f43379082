// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RecordTarget;
import io.mortise.spi.connector.RecordWriter;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Sends records in order, with one record or one batch per request. */
final class HttpSinkTask implements SinkTask, RecordTarget {
    private final TaskContext context;
    private final Clock clock;
    private final Destination destination;
    private final RecordWriter writer;
    private volatile @Nullable Webhook webhook;

    /** The earliest time for the next request, from the server's Retry-After header. */
    private volatile long notBeforeMillis;

    HttpSinkTask(TaskContext context, Destination destination) {
        this.context = context;
        this.clock = context.plugin().clock();
        this.destination = destination;
        this.writer = new RecordWriter(context.settings(), this);
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        long wait = notBeforeMillis - clock.wallMillis();
        if (wait > 0) {
            throw new RetriableException(
                    "the server asked to wait for another " + (wait + 999) / 1_000 + " s", null);
        }
        if (webhook == null) {
            webhook = new Webhook(context, destination.clientSettings());
        }
        return Map.of(); // the broker stores the positions
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        prepare();
        writer.write(records, rejections);
    }

    /** See {@link Destination#prepare}. */
    void prepare() throws Exception {
        Refusal refusal = exchange(() -> destination.prepare(open()));
        if (refusal != null) {
            throw new RetriableException(refusal.answer(), null);
        }
    }

    @Override
    public byte[] encode(SinkRecord record) throws RejectedRecordException {
        try {
            return destination.encode(record);
        } catch (RecordMappingException invalid) {
            throw new RejectedRecordException(
                    new RejectedRecord(record, String.valueOf(invalid.getMessage())));
        }
    }

    @Override
    public boolean isFull(long bytes) {
        return destination.isFull(bytes);
    }

    @Override
    public boolean allowsProbes() {
        return destination.isIdempotent();
    }

    @Override
    public @Nullable Refusal send(List<Part> parts) throws Exception {
        return exchange(() -> destination.send(open(), parts));
    }

    /** Sends a request, and returns null if it succeeds or has no response to report. */
    private @Nullable Refusal exchange(Callable<@Nullable WebhookResponse> request)
            throws Exception {
        WebhookResponse answer;
        try {
            answer = request.call();
        } catch (ProtocolException garbage) {
            throw new RetriableException(
                    "the response from "
                            + context.settings().text("url")
                            + " is not valid HTTP, or its headers are too large",
                    garbage);
        } catch (IOException lost) {
            throw new RetriableException(
                    "no answer from " + context.settings().text("url") + ": " + lost, lost);
        }
        if (answer == null) {
            return null;
        }
        return switch (answer.meaning()) {
            case TAKEN -> null;
            case INVALID -> new Refusal(answer.text(), true);
            case MISCONFIGURED -> throw new RefusedException(Reason.INVALID_CONFIG, answer.text());
            case LATER -> {
                if (answer.unexplained()) {
                    yield new Refusal(answer.text(), false);
                }
                notBeforeMillis = clock.wallMillis() + answer.waitMillis();
                throw new RetriableException(answer.text(), null);
            }
        };
    }

    private Webhook open() {
        Webhook open = webhook;
        if (open == null) {
            throw new IllegalStateException("not started");
        }
        return open;
    }

    @Override
    public void stop() {
        destination.disconnected();
        Webhook open = webhook;
        if (open != null) {
            open.close();
            webhook = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
