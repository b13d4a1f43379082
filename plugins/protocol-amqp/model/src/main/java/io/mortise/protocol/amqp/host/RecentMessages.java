// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TransientDefinitions;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latest messages of recent-history exchanges, which are replayed to queues that are bound
 * later. As in RabbitMQ, they are kept in memory and lost at a restart. Thread-safe.
 *
 * <p>Each message is a transient definition, so that it outlives this run of the plugin. This class
 * indexes the kernel's reports of them, and does not hold its lock while it changes a definition.
 */
public final class RecentMessages {
    /** The size limit for one exchange, above which the oldest messages are dropped. */
    private static final long MAX_BYTES = 16 * 1024 * 1024;

    /**
     * The size limit for a virtual host, above which the adding exchange drops its oldest messages.
     */
    private static final long MAX_TOTAL_BYTES = 64 * 1024 * 1024;

    /** The bytes that each message adds to the total, in addition to its encoded form. */
    private static final int OVERHEAD_BYTES = 256;

    private static final String NOT_KEPT = "x-recent-history-no-store";

    private final TenantId tenant;
    private final Clock clock;
    private final @Nullable TransientDefinitions store;

    /** Starts at a random number, so that the runs of the plugin use different keys. */
    private final AtomicLong numbers;

    private final Map<String, History> all = new HashMap<>();
    private long totalBytes;

    RecentMessages(TenantId tenant, ProtocolContext context) {
        this.tenant = tenant;
        this.clock = context.clock();
        this.store = context.transientDefinitions();
        this.numbers = new AtomicLong(context.random().nextLong());
    }

    /** A message as it was published. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Remembered(
            String exchange, String routingKey, BasicProperties properties, byte[] body) {
        /**
         * Encodes the body, exchange, routing key, properties and the names and values of log
         * headers, each after its length, with one character for each byte.
         */
        private String encode() {
            ByteBuf out = Unpooled.buffer(OVERHEAD_BYTES + body.length);
            for (byte[] field :
                    List.of(
                            body,
                            exchange.getBytes(UTF_8),
                            routingKey.getBytes(UTF_8),
                            properties.appendTo(new byte[0]))) {
                out.writeInt(field.length).writeBytes(field);
            }
            for (Header header : properties.logHeaders()) {
                LongString.of(header.name()).write(out);
                LongString.of(header.value()).write(out);
            }
            return out.toString(ISO_8859_1);
        }

        private static Remembered decode(String text) {
            ByteBuf in = Unpooled.wrappedBuffer(text.getBytes(ISO_8859_1));
            byte[] body = ByteBufUtil.getBytes(in.readSlice(in.readInt()));
            String exchange = in.readSlice(in.readInt()).toString(UTF_8);
            String routingKey = in.readSlice(in.readInt()).toString(UTF_8);
            BasicProperties properties = BasicProperties.read(in.readSlice(in.readInt()));
            List<Header> headers = new ArrayList<>();
            while (in.isReadable()) {
                headers.add(new Header(LongString.read(in).text(), LongString.read(in).bytes()));
            }
            return new Remembered(exchange, routingKey, properties.withLogHeaders(headers), body);
        }

        private static int bodyLength(String text) {
            return ByteBuffer.wrap(text.substring(0, Integer.BYTES).getBytes(ISO_8859_1)).getInt();
        }
    }

    /**
     * Stores a message in the history of each recent-history exchange that it passed. Behind a
     * delayed exchange, it is stored with its due time, so that a replay cannot deliver it early.
     *
     * @param exchange the exchange that it was published to
     * @param body borrowed
     */
    public void remember(
            RoutingTable table,
            List<Route.History> histories,
            String exchange,
            String routingKey,
            BasicProperties properties,
            ByteBuf body) {
        for (Route.History history : histories) {
            Exchange remembering = table.exchange(history.exchange());
            if (remembering != null) {
                byte[] copy = ByteBufUtil.getBytes(body);
                BasicProperties kept = history.delayed() ? withDueTime(properties) : properties;
                remember(remembering, new Remembered(exchange, routingKey, kept, copy));
            }
        }
    }

    private BasicProperties withDueTime(BasicProperties properties) {
        long millis = Delay.millis(properties);
        return millis == 0
                ? properties
                : Delay.over(properties, millis)
                        .withLogHeaders(
                                Delay.due(properties.logHeaders(), clock.wallMillis() + millis));
    }

    /** Stores a message in the exchange's history, unless its no-store header is set. */
    private void remember(Exchange exchange, Remembered message) {
        FieldValue notKept = message.properties().headers().get(NOT_KEPT);
        if (notKept != null && Boolean.TRUE.equals(notKept.value())) {
            return;
        }
        put(exchange.name(), numbers.incrementAndGet(), message.encode());
        trim(exchange.name(), exchange.historyLength());
    }

    /** Returns true if the exchange has no history. */
    public synchronized boolean isEmpty(String exchange) {
        return !all.containsKey(exchange);
    }

    /** Returns the history of an exchange, oldest first. */
    public List<Remembered> of(String exchange) {
        return texts(exchange).stream().map(Remembered::decode).toList();
    }

    private synchronized List<String> texts(String exchange) {
        History history = all.get(exchange);
        return history == null ? List.of() : List.copyOf(history.texts.values());
    }

    /** Discards the history of a deleted exchange. */
    void forget(String exchange) {
        trim(exchange, 0);
    }

    /** Discards the histories of exchanges that were deleted while the plugin was stopped. */
    void forgetOrphans(RoutingTable table) {
        List<String> exchanges;
        synchronized (this) {
            exchanges = List.copyOf(all.keySet());
        }
        exchanges.stream().filter(it -> table.exchange(it) == null).forEach(this::forget);
    }

    private void trim(String exchange, long maxLength) {
        Long oldest;
        while ((oldest = oldestOverLimit(exchange, maxLength)) != null) {
            put(exchange, oldest, null);
            reported(exchange, oldest, null); // A run that is stopping gets no more reports.
        }
    }

    private synchronized @Nullable Long oldestOverLimit(String exchange, long maxLength) {
        History history = all.get(exchange);
        if (history == null) {
            return null;
        }
        int length = history.texts.size();
        boolean over =
                length > maxLength
                        || (history.bodyBytes > MAX_BYTES && length > 1)
                        || totalBytes > MAX_TOTAL_BYTES;
        return over ? history.texts.sequencedKeySet().getFirst() : null;
    }

    private void put(String exchange, long number, @Nullable String text) {
        if (store == null) {
            reported(exchange, number, text);
        } else {
            store.put(StoredDefinition.name(tenant, exchange, number), text);
        }
    }

    /** Applies the kernel's report of a message, whose text is null if it was dropped. */
    synchronized void reported(String exchange, long number, @Nullable String text) {
        History history = all.computeIfAbsent(exchange, _ -> new History());
        String before =
                text == null ? history.texts.remove(number) : history.texts.put(number, text);
        count(history, text, 1);
        count(history, before, -1);
        if (history.texts.isEmpty()) {
            all.remove(exchange);
        }
    }

    private void count(History history, @Nullable String text, long sign) {
        if (text != null) {
            history.bodyBytes += sign * Remembered.bodyLength(text);
            totalBytes += sign * (OVERHEAD_BYTES + text.length());
        }
    }

    private static final class History {
        final SequencedMap<Long, String> texts = new LinkedHashMap<>();
        long bodyBytes;
    }
}
