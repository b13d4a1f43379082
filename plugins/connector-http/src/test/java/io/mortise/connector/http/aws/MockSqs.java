// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A queue that delivers its visible messages in order. */
final class MockSqs extends MockService {
    private final Map<String, Map<String, Object>> messages = new LinkedHashMap<>();
    private final Map<String, Long> hiddenUntilNanos = new HashMap<>();
    private int sent;
    private int deliveries;
    private boolean failsDeletion;

    MockSqs() throws IOException {}

    /** Adds a message, with members of the response that replace the usual ones. */
    synchronized void send(String body, Map<String, Object> members)
            throws NoSuchAlgorithmException {
        String id = "m" + sent++;
        String md5 =
                HexFormat.of()
                        .formatHex(MessageDigest.getInstance("MD5").digest(body.getBytes(UTF_8)));
        Map<String, Object> message =
                new HashMap<>(
                        Map.of(
                                "MessageId",
                                id,
                                "ReceiptHandle",
                                id,
                                "Body",
                                body,
                                "MD5OfBody",
                                md5));
        message.putAll(members);
        messages.put(id, message);
    }

    /** Returns the sum of the receive counts of all messages. */
    synchronized int deliveries() {
        return deliveries;
    }

    /** Returns true if a request would receive a message. */
    synchronized boolean hasVisibleMessage() {
        long now = System.nanoTime();
        return messages.keySet().stream().anyMatch(it -> isVisible(it, now));
    }

    private boolean isVisible(String id, long nowNanos) {
        return nowNanos - hiddenUntilNanos.getOrDefault(id, nowNanos) >= 0;
    }

    synchronized int size() {
        return messages.size();
    }

    /** Reports the next deletion of one message as failed, in a successful response. */
    synchronized void failOneDeletion() {
        failsDeletion = true;
    }

    @Override
    Object answer(String action, JsonNode request) {
        return switch (action) {
            case "GetQueueAttributes" ->
                    Map.of("Attributes", Map.of("MessageRetentionPeriod", "3600"));
            case "ReceiveMessage" -> Map.of("Messages", receive(request));
            case "DeleteMessageBatch" -> Map.of("Failed", delete(request));
            default -> throw new IllegalArgumentException(action);
        };
    }

    private List<Object> receive(JsonNode request) {
        long now = System.nanoTime();
        long until = now + TimeUnit.SECONDS.toNanos(request.required("VisibilityTimeout").asLong());
        List<Object> received = new ArrayList<>();
        for (var message : messages.entrySet()) {
            if (received.size() == request.required("MaxNumberOfMessages").asInt()) {
                break;
            }
            if (isVisible(message.getKey(), now)) {
                hiddenUntilNanos.put(message.getKey(), until);
                received.add(message.getValue());
                deliveries++;
            }
        }
        return received;
    }

    private List<Object> delete(JsonNode request) {
        if (request.path("Entries").size() > 10) {
            throw new IllegalArgumentException("too many entries");
        }
        List<Object> failed = new ArrayList<>();
        for (JsonNode entry : request.path("Entries")) {
            if (failsDeletion) {
                failed.add(Map.of("Id", entry.path("Id"), "Code", "InternalError"));
            } else {
                messages.remove(entry.path("ReceiptHandle").asText());
            }
            failsDeletion = false;
        }
        return failed;
    }
}
