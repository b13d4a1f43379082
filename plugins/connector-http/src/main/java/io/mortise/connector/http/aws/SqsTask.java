// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Receives messages, and deletes them when the broker has stored them. SQS delivers all others
 * again after their visibility timeout, so the position only serves to find gaps.
 */
final class SqsTask implements SourceTask {
    /** The limit of SQS for the messages of one request. */
    private static final int REQUEST_MESSAGES = 10;

    // A poll makes no further request when it has reached one of these limits.
    private static final int POLL_MESSAGES = 500;
    private static final int POLL_BYTES = 4 << 20;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final TaskContext context;
    private final String queue;

    /** The receipt handles of the last poll by message id. Only the newest handle is valid. */
    private final Map<String, String> receipts = new LinkedHashMap<>();

    private final UnstoredPolls unstored;
    private @Nullable AwsClient client;
    private @Nullable SqsRetention retention;

    /** The gap that the last poll has found, or null. */
    private @Nullable InputGap gap;

    SqsTask(TaskContext context, UnstoredPolls unstored) {
        this.unstored = unstored;
        this.context = context;
        this.queue = context.settings().text(SqsSource.QUEUE);
    }

    @Override
    public void start(Map<String, String> positions) {
        client = new AwsClient(context, AwsClient.Service.SQS);
        retention = new SqsRetention(context, client, positions);
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        release();
        gap = retention().check();
        if (gap != null || retention().isPositionDue()) {
            return List.of(); // The broker stores a position only after an empty poll.
        }
        long startNanos = context.plugin().clock().nanoTime();
        long visibilityNanos =
                TimeUnit.SECONDS.toNanos(context.settings().integer(SqsSource.VISIBILITY));
        if (unstored.hasOlderThan(context, startNanos - visibilityNanos / 2)) {
            return List.of();
        }
        List<SourceRecord> records = receiveAll(startNanos);
        if (!records.isEmpty()) {
            unstored.add(this, context, startNanos);
        }
        return records;
    }

    private SqsRetention retention() {
        return requireNonNull(retention, "not started");
    }

    private void release() {
        receipts.clear();
        unstored.remove(this);
    }

    @Override
    public List<InputGap> gaps() {
        return gap == null ? List.of() : List.of(gap);
    }

    @Override
    public List<SourcePosition> positions() {
        return retention().takePosition();
    }

    private List<SourceRecord> receiveAll(long startNanos) throws Exception {
        Clock clock = context.plugin().clock();
        List<SourceRecord> records = new ArrayList<>();
        long bytes = 0;
        JsonNode messages;
        do {
            try {
                // Without a wait, SQS asks only some of its servers.
                messages = receive(records.isEmpty() ? 1 : 0);
            } catch (RetriableException e) {
                if (records.isEmpty()) {
                    throw e;
                }
                break; // Dropping the received messages would waste one of their deliveries.
            }
            retention().received(messages);
            for (JsonNode message : messages) {
                SourceRecord record = record(message);
                String receipt = message.required("ReceiptHandle").asText();
                if (receipts.put(message.required("MessageId").asText(), receipt) == null) {
                    records.add(record);
                }
                bytes += requireNonNull(record.value()).length;
                bytes += record.headers().stream().mapToLong(it -> it.value().length).sum();
            }
        } while (!messages.isEmpty()
                && records.size() < POLL_MESSAGES
                && bytes < POLL_BYTES
                && clock.nanoTime() - startNanos < POLL_NANOS);
        return records;
    }

    private JsonNode receive(int waitSeconds) throws Exception {
        return requireNonNull(client, "not started")
                .call(
                        "ReceiveMessage",
                        Map.of(
                                "QueueUrl",
                                queue,
                                "MaxNumberOfMessages",
                                REQUEST_MESSAGES,
                                "WaitTimeSeconds",
                                waitSeconds,
                                "VisibilityTimeout",
                                context.settings().integer(SqsSource.VISIBILITY),
                                "MessageAttributeNames",
                                List.of("All"),
                                "MessageSystemAttributeNames",
                                List.of("SentTimestamp", "MessageGroupId")))
                .path("Messages");
    }

    private SourceRecord record(JsonNode message) throws Exception {
        String id = message.required("MessageId").asText();
        byte[] body = bytes(message.required("Body"));
        String md5 = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(body));
        if (!md5.equals(message.path("MD5OfBody").asText())) {
            throw retriable("the body of message " + id + " does not match its checksum");
        }
        List<Header> headers = new ArrayList<>();
        for (Map.Entry<String, JsonNode> attribute :
                message.path("MessageAttributes").properties()) {
            JsonNode value = attribute.getValue();
            headers.add(
                    new Header(
                            attribute.getKey(),
                            value.hasNonNull("BinaryValue")
                                    ? value.required("BinaryValue").binaryValue()
                                    : bytes(value.path("StringValue"))));
        }
        JsonNode system = message.path("Attributes");
        headers.add(new Header("sqs.message.id", id.getBytes(UTF_8)));
        headers.add(new Header("sqs.sent.ms", bytes(system.path("SentTimestamp"))));
        byte[] key =
                system.hasNonNull("MessageGroupId") ? bytes(system.path("MessageGroupId")) : null;
        return new SourceRecord(
                context.settings().text(AwsSettings.TOPIC), -1, -1, key, body, headers, null);
    }

    private static byte[] bytes(JsonNode text) {
        return text.asText().getBytes(UTF_8);
    }

    @Override
    public void committed(List<SourceRecord> records) throws Exception {
        List<Map<String, String>> entries = new ArrayList<>();
        // The broker stores only the start of a poll if it stops at a rejected record.
        for (String receipt : List.copyOf(receipts.values()).subList(0, records.size())) {
            entries.add(Map.of("Id", Integer.toString(entries.size()), "ReceiptHandle", receipt));
        }
        release();
        String problem = null;
        for (int from = 0; from < entries.size(); from += REQUEST_MESSAGES) {
            var batch = entries.subList(from, Math.min(entries.size(), from + REQUEST_MESSAGES));
            JsonNode result =
                    requireNonNull(client, "not started")
                            .call(
                                    "DeleteMessageBatch",
                                    Map.of("QueueUrl", queue, "Entries", batch));
            for (JsonNode failed : result.path("Failed")) {
                problem = failed.path("Code").asText() + " " + failed.path("Message").asText();
            }
        }
        if (problem != null) {
            throw retriable("SQS did not delete a stored message, and will repeat it: " + problem);
        }
    }

    private static RetriableException retriable(String message) {
        return new RetriableException(message, new IOException(message));
    }

    @Override
    public void stop() {
        try (AwsClient _ = client) {
            client = null;
            retention = null;
            release();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
