// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Handles HTTP requests: queues their records, blocks until they are durable, and responds.
 * Thread-safe.
 */
final class RequestHandler {
    private static final long PATIENCE_SECONDS = 30;
    private static final int NO_BODY = -1;
    private static final Pattern LINE_END = Pattern.compile("\r?\n");

    private final Settings settings;
    private final Semaphore room;
    private final BlockingQueue<PendingRequest.Part> waiting;
    private final Scheduler scheduler;
    private final int mostBytes;

    /**
     * Creates a handler.
     *
     * @param room limits the total size of pending bodies, with one permit per byte
     * @param waiting receives the records to write
     */
    RequestHandler(
            TaskContext context, Semaphore room, BlockingQueue<PendingRequest.Part> waiting) {
        this.settings = context.settings();
        this.scheduler = context.plugin().scheduler();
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
                answer(exchange, 405, "only POST is allowed");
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

    /** Returns the Content-Length up to the maximum body size, or that maximum if it is unknown. */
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
        byte[] body = read(exchange);
        if (body.length > mostBytes) {
            answer(exchange, 413, "the body exceeds the maximum of " + mostBytes + " bytes");
            return;
        }
        String encoding = exchange.getRequestHeaders().getFirst("Content-Encoding");
        if (encoding != null
                && encoding.matches("(?i).*(gzip|deflate|compress|br|zstd|snappy).*")
                && hasLines(exchange.getRequestHeaders())) {
            answer(exchange, 415, "a compressed body cannot be split into lines");
            return;
        }
        if (store(exchange.getRequestHeaders(), body)) {
            exchange.sendResponseHeaders(204, NO_BODY);
        } else {
            busy(exchange);
        }
    }

    /**
     * Reads the body. On timeout, an interrupt closes the stalled connection, which would otherwise
     * hold its share of the memory limit forever.
     */
    private byte[] read(HttpExchange exchange) throws IOException {
        long nanos = TimeUnit.MILLISECONDS.toNanos(settings.integer("timeout.ms"));
        try (var _ = scheduler.schedule(Thread.currentThread()::interrupt, nanos)) {
            return exchange.getRequestBody().readNBytes(mostBytes + 1);
        }
    }

    /** Queues the records of a body, and returns true once all of them are durable. */
    private boolean store(Headers headers, byte[] body) {
        var posted = new PendingRequest();
        byte[] key = key(headers);
        boolean durable = false;
        try {
            for (Iterator<byte[]> values = values(headers, body); values.hasNext(); ) {
                var record =
                        new SourceRecord(
                                settings.text("topic"),
                                -1,
                                -1,
                                key,
                                values.next(),
                                List.of(),
                                null);
                if (posted.answer().isDone()
                        || !waiting.offer(posted.add(record), PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                    return false;
                }
            }
            posted.end();
            durable = posted.answer().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            return durable;
        } catch (TimeoutException | ExecutionException unknown) {
            return false;
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            if (!durable) {
                waiting.removeIf(part -> part.request().equals(posted));
            }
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

    /**
     * Returns the body, or its lines. Lines are split lazily, because many short lines would need
     * far more memory than the body.
     */
    private static Iterator<byte[]> values(Headers headers, byte[] body) {
        if (!hasLines(headers)) {
            return List.of(body).iterator();
        }
        return LINE_END.splitAsStream(new String(body, ISO_8859_1))
                .filter(line -> !line.isBlank())
                .map(line -> line.getBytes(ISO_8859_1))
                .iterator();
    }

    private static void busy(HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().add("Retry-After", "1");
        answer(exchange, 503, "the records may not have been written: send them again");
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = (text + "\n").getBytes(UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
