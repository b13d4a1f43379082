// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.connector.http.sink.Destination.Row;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends records in order, with one record or one batch per request. */
final class HttpSinkTask implements SinkTask {
    private final TaskContext context;
    private final Clock clock;
    private final Destination destination;
    private final boolean tolerant;
    private @Nullable Webhook webhook;

    /** The earliest time for the next request, from the server's Retry-After header. */
    private long notBeforeMillis;

    /** The number of records of the current batch that were delivered or rejected. */
    private int completed;

    HttpSinkTask(TaskContext context, Destination destination) {
        this.context = context;
        this.clock = context.plugin().clock();
        this.destination = destination;
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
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
        completed = 0;
        try {
            deliver(records, rejections);
        } catch (RetriableException | InterruptedException e) {
            throw completed == 0 ? e : new PartialWriteException(records.get(completed), e);
        }
    }

    private void deliver(List<SinkRecord> records, Rejections rejections) throws Exception {
        List<Row> batch = new ArrayList<>();
        long bytes = 0;
        for (SinkRecord record : records) {
            try {
                byte[] encoded = destination.encode(record);
                bytes = (batch.isEmpty() ? 0 : bytes) + encoded.length;
                batch.add(new Row(record, encoded));
            } catch (RecordMappingException invalid) {
                sendAll(batch, rejections);
                reject(record, invalid.getMessage(), rejections);
            }
            if (destination.isFull(bytes)) {
                sendAll(batch, rejections);
            }
        }
        sendAll(batch, rejections);
    }

    private void sendAll(List<Row> batch, Rejections rejections) throws Exception {
        if (!batch.isEmpty()) {
            send(List.copyOf(batch), rejections);
            batch.clear();
        }
    }

    private void send(List<Row> records, Rejections rejections) throws Exception {
        WebhookResponse answer;
        try {
            answer = destination.send(open(), records);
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
        switch (answer.meaning()) {
            case TAKEN -> completed += records.size();
            case LATER -> {
                notBeforeMillis = clock.wallMillis() + answer.waitMillis();
                throw new RetriableException(answer.text(), null);
            }
            case INVALID -> {
                if (records.size() == 1) {
                    reject(records.getFirst().record(), answer.text(), rejections);
                } else { // bisect the batch to find the rejected record
                    int half = records.size() / 2;
                    send(records.subList(0, half), rejections);
                    send(records.subList(half, records.size()), rejections);
                }
            }
            case MISCONFIGURED -> {
                if (completed > 0) {
                    // Store the progress first. The next attempt fails at its first record.
                    throw new RetriableException(answer.text(), null);
                }
                throw new RefusedException(Reason.INVALID_CONFIG, answer.text());
            }
        }
    }

    private void reject(SinkRecord record, String why, Rejections rejections)
            throws RejectedRecordException {
        var rejected = new RejectedRecord(record, why);
        if (!tolerant) {
            throw new RejectedRecordException(rejected);
        }
        rejections.add(List.of(rejected));
        completed++;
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
