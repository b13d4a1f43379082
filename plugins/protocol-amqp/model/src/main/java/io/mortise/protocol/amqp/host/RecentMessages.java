// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latest messages of recent-history exchanges, which are replayed to queues that are bound
 * later. As in RabbitMQ, they are kept in memory and lost at a restart. Thread-safe.
 */
public final class RecentMessages {
    /** The size limit for one exchange, above which the oldest messages are dropped. */
    private static final long MAX_BYTES = 16 * 1024 * 1024;

    /**
     * The size limit for a virtual host, above which the adding exchange drops its oldest messages.
     */
    private static final long MAX_TOTAL_BYTES = 64 * 1024 * 1024;

    /** The bytes that each message adds to the total, in addition to its properties and body. */
    private static final int OVERHEAD_BYTES = 256;

    private static final String NOT_KEPT = "x-recent-history-no-store";

    private final ConcurrentMap<String, History> all = new ConcurrentHashMap<>();
    private final AtomicLong totalBytes = new AtomicLong();

    /** A message as it was published. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Remembered(
            String exchange, String routingKey, BasicProperties properties, byte[] body) {}

    /**
     * Stores a message in the history of each recent-history exchange that it passed.
     *
     * @param exchange the exchange that it was published to
     * @param body borrowed
     */
    public void remember(
            RoutingTable table,
            Targets targets,
            String exchange,
            String routingKey,
            BasicProperties properties,
            ByteBuf body) {
        for (String name : targets.remembering()) {
            Exchange remembering = table.exchange(name);
            if (remembering != null) {
                byte[] copy = ByteBufUtil.getBytes(body);
                remember(remembering, new Remembered(exchange, routingKey, properties, copy));
            }
        }
    }

    /** Stores a message in the exchange's history, unless its no-store header is set. */
    private void remember(Exchange exchange, Remembered message) {
        FieldValue notKept = message.properties().headers().get(NOT_KEPT);
        if (notKept == null || !Boolean.TRUE.equals(notKept.value())) {
            all.computeIfAbsent(exchange.name(), _ -> new History())
                    .add(message, exchange.historyLength());
        }
    }

    /** Returns the history of an exchange, oldest first. */
    public List<Remembered> of(String exchange) {
        History history = all.get(exchange);
        return history == null ? List.of() : history.messages();
    }

    /** Discards the history of a deleted exchange. */
    void forget(String exchange) {
        History history = all.remove(exchange);
        if (history != null) {
            history.clear();
        }
    }

    private static long heapBytes(Remembered message) {
        return (long) OVERHEAD_BYTES
                + message.properties().asBuffer().readableBytes()
                + message.body().length;
    }

    private final class History {
        private final Deque<Remembered> messages = new ArrayDeque<>();
        private long bytes;
        private boolean forgotten;

        synchronized void add(Remembered message, long most) {
            if (forgotten) {
                return;
            }
            messages.add(message);
            bytes += message.body().length;
            totalBytes.addAndGet(heapBytes(message));
            while (messages.size() > most
                    || (bytes > MAX_BYTES && messages.size() > 1)
                    || (totalBytes.get() > MAX_TOTAL_BYTES && !messages.isEmpty())) {
                removeOldest();
            }
        }

        synchronized void clear() {
            forgotten = true;
            while (!messages.isEmpty()) {
                removeOldest();
            }
        }

        private void removeOldest() {
            Remembered oldest = messages.remove();
            bytes -= oldest.body().length;
            totalBytes.addAndGet(-heapBytes(oldest));
        }

        synchronized List<Remembered> messages() {
            return List.copyOf(messages);
        }
    }
}
