// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads requests, has their records written, and answers. Any thread; blocks. */
final class Requests {
    private static final long PATIENCE_SECONDS = 30;
    private static final int NO_BODY = -1;

    private final Settings settings;
    private final Semaphore room;
    private final Queue<Posted.Part> waiting;
    private final int mostBytes;

    /**
     * @param room for bytes of bodies
     * @param waiting gets what is to be written
     */
    Requests(Settings settings, Semaphore room, Queue<Posted.Part> waiting) {
        this.settings = settings;
        this.room = room;
        this.waiting = waiting;
        this.mostBytes = (int) settings.integer("max.body.bytes");
    }

    void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!authorized(exchange.getRequestHeaders())) {
                exchange.getResponseHeaders().add("WWW-Authenticate", "Bearer");
                answer(exchange, 401, "the token is missing or wrong");
            } else if (!exchange.getRequestMethod().equals("POST")) {
                exchange.getResponseHeaders().add("Allow", "POST");
                answer(exchange, 405, "POST the records here");
            } else {
                takeIfThereIsRoom(exchange);
            }
        }
    }

    private void takeIfThereIsRoom(HttpExchange exchange) throws IOException {
        int bytes = announced(exchange.getRequestHeaders());
        try {
            if (!room.tryAcquire(bytes, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                busy(exchange);
                return;
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            take(exchange);
        } finally {
            room.release(bytes);
        }
    }

    /** How long the body is, or may be. */
    private int announced(Headers headers) {
        String length = headers.getFirst("Content-Length");
        return length != null && length.matches("[0-9]{1,9}")
                ? Math.min(Integer.parseInt(length), mostBytes)
                : mostBytes;
    }

    private boolean authorized(Headers headers) {
        if (!settings.has("token")) {
            return true;
        }
        String shown = headers.getFirst("Authorization");
        byte[] wanted = ("Bearer " + settings.text("token")).getBytes(UTF_8);
        return shown != null && MessageDigest.isEqual(wanted, shown.getBytes(UTF_8));
    }

    private void take(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(mostBytes + 1);
        if (body.length > mostBytes) {
            answer(exchange, 413, "a body has at most " + mostBytes + " bytes");
            return;
        }
        String encoding = exchange.getRequestHeaders().getFirst("Content-Encoding");
        if (encoding != null
                && encoding.matches("(?i).*(gzip|deflate|compress|br|zstd|snappy).*")
                && hasLines(exchange.getRequestHeaders())) {
            answer(exchange, 415, "a compressed body cannot be split into lines");
            return;
        }
        List<byte[]> values = values(exchange.getRequestHeaders(), body);
        var posted = new Posted(values.size());
        byte[] key = key(exchange.getRequestHeaders());
        for (byte[] value : values) {
            waiting.add(
                    new Posted.Part(
                            posted,
                            new SourceRecord(
                                    settings.text("topic"), -1, -1, key, value, List.of(), null)));
        }
        if (values.isEmpty() || durable(posted)) {
            exchange.sendResponseHeaders(204, NO_BODY);
        } else {
            busy(exchange);
        }
    }

    private static boolean durable(Posted posted) {
        try {
            return posted.answer().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException unknown) {
            return false;
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private byte @Nullable [] key(Headers headers) {
        String key =
                settings.has("key.header") ? headers.getFirst(settings.text("key.header")) : null;
        // The server decodes headers as ISO 8859-1; this restores the bytes that were sent.
        return key == null ? null : key.getBytes(ISO_8859_1);
    }

    private static boolean hasLines(Headers headers) {
        String type = String.valueOf(headers.getFirst("Content-Type")).toLowerCase(Locale.ROOT);
        return type.startsWith("application/x-ndjson") || type.startsWith("application/jsonl");
    }

    /** The body, or its lines if it says that they are JSON each. */
    private static List<byte[]> values(Headers headers, byte[] body) {
        if (!hasLines(headers)) {
            return List.of(body);
        }
        List<byte[]> lines = new ArrayList<>();
        for (String line : new String(body, ISO_8859_1).split("\r?\n", -1)) {
            if (!line.isBlank()) {
                lines.add(line.getBytes(ISO_8859_1));
            }
        }
        return lines;
    }

    private static void busy(HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().add("Retry-After", "1");
        answer(exchange, 503, "the records are perhaps not written: send them again");
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = (text + "\n").getBytes(UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
