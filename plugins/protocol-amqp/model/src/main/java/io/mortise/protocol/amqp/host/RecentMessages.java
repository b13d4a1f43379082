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
 * The last messages of exchanges that give them to queues which are bound later. In memory: a start
 * begins without, as with RabbitMQ. Any thread.
 */
public final class RecentMessages {
    /** Of one exchange; beyond, the oldest go. */
    private static final long MAX_BYTES = 16 * 1024 * 1024;

    /** Of all exchanges of a virtual host; beyond it, the one that adds gives up its oldest. */
    private static final long MAX_TOTAL_BYTES = 64 * 1024 * 1024;

    /** Counted for each message in the total, beside its properties and body. */
    private static final int OVERHEAD_BYTES = 256;

    private static final String NOT_KEPT = "x-recent-history-no-store";

    private final ConcurrentMap<String, History> all = new ConcurrentHashMap<>();
    private final AtomicLong totalBytes = new AtomicLong();

    /** A message as it was published. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Remembered(
            String exchange, String routingKey, BasicProperties properties, byte[] body) {}

    /**
     * Keeps a message where exchanges do that.
     *
     * @param exchange that it is published to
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

    /** Unless the message says otherwise. */
    private void remember(Exchange exchange, Remembered message) {
        FieldValue notKept = message.properties().headers().get(NOT_KEPT);
        if (notKept == null || !Boolean.TRUE.equals(notKept.value())) {
            all.computeIfAbsent(exchange.name(), _ -> new History())
                    .add(message, exchange.historyLength());
        }
    }

    /** What an exchange remembers, oldest first. */
    public List<Remembered> of(String exchange) {
        History history = all.get(exchange);
        return history == null ? List.of() : history.messages();
    }

    /** The exchange is gone. */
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
