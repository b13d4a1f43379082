// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.regex.Pattern;

/**
 * Translates reply addresses between AMQP, where they name a queue, and the other protocols, where
 * they name a topic. Thread-safe.
 */
public final class ReplyAddresses {
    /** The number of requests that are remembered. */
    private static final int MAX_EXPECTED = 10_000;

    /** The prefix with which JMS shows a binary id of AMQP 1.0 in hexadecimal. */
    private static final String BINARY_ID = "ID:AMQP_BINARY:";

    private static final Pattern BINARY_ID_TEXT = Pattern.compile(BINARY_ID + "([0-9A-F]{2})+");
    private static final int MAX_BINARY_ID_BYTES = (255 - BINARY_ID.length()) / 2;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /**
     * The correlation id that a request gets if it has none, by which its replies are recognized.
     */
    private static final String SUBSTITUTE_ID = "amq.reply";

    private static final String TEMPORARY_TOPIC = "/exchanges/jms.temporary-";

    /** A reply, with its key in {@code amq.topic}. */
    public record Reply(String key, BasicProperties properties) {}

    private record Request(String responder, String address, String correlationId) {}

    private final VirtualHost host;

    /** The deliveries of other protocols' requests, oldest first. Guarded by itself. */
    private final SequencedSet<Request> expected = new LinkedHashSet<>();

    /** Spares publishers the look-up and the lock until the first such request. */
    private volatile boolean expectsAny;

    ReplyAddresses(VirtualHost host) {
        this.host = host;
    }

    /**
     * Shows other protocols the address of a request's reply queue or temporary topic. AMQP
     * consumers still get the property as it was sent.
     */
    public BasicProperties forOtherProtocols(String exchange, BasicProperties request) {
        String replyTo =
                exchange.equals(Exchange.AMQ_TOPIC) ? request.text(Property.REPLY_TO) : null;
        String address = replyTo == null ? null : addressOf(replyTo);
        if (address == null) {
            return request;
        }
        List<Header> headers = new ArrayList<>(request.logHeaders());
        headers.addFirst(new Header(HeaderNames.REPLY_TO, address.getBytes(UTF_8)));
        return request.withLogHeaders(headers);
    }

    private @Nullable String addressOf(String replyTo) {
        if (replyTo.startsWith(TEMPORARY_TOPIC)) {
            Exchange topic = host.table().exchange(replyTo.substring(replyTo.lastIndexOf('/') + 1));
            return topic == null ? null : String.valueOf(Addresses.of(topic, "reply"));
        }
        // The name of a queue that is bound to amq.topic may be meant as a topic, and work as one.
        boolean isQueue =
                host.queue(replyTo) != null
                        && host.table().bindingsTo(replyTo).stream()
                                .noneMatch(it -> it.source().equals(Exchange.AMQ_TOPIC));
        return isQueue ? host.addressOf(replyTo).toString() : null;
    }

    /**
     * Remembers another protocol's request that a 0-9-1 consumer gets.
     *
     * @return the properties for that consumer, which always have a correlation id as text
     */
    public BasicProperties expect(String user, BasicProperties request) {
        String id = correlationId(request);
        var key = new Request(user, Objects.requireNonNull(request.text(Property.REPLY_TO)), id);
        synchronized (expected) {
            expectsAny = true;
            expected.addLast(key);
            if (expected.size() > MAX_EXPECTED) {
                expected.removeFirst();
            }
        }
        return request.has(Property.CORRELATION_ID)
                ? request
                : request.change().text(Property.CORRELATION_ID, id).build();
    }

    private static String correlationId(BasicProperties request) {
        String text = request.text(Property.CORRELATION_ID);
        if (text != null) {
            return text;
        }
        FieldValue binary = request.headers().get(HeaderNames.CORRELATION_ID);
        return binary != null
                        && binary.value() instanceof LongString id
                        && id.bytes().length <= MAX_BINARY_ID_BYTES
                ? BINARY_ID + HEX.formatHex(id.bytes())
                : SUBSTITUTE_ID;
    }

    /**
     * Returns a message to the default exchange as a reply, or null if its key is the name of a
     * queue, or if it answers no request that the user got.
     */
    public @Nullable Reply asReply(String user, String queue, BasicProperties message) {
        if (!expectsAny || host.queue(queue) != null) {
            return null;
        }
        String id = message.text(Property.CORRELATION_ID);
        synchronized (expected) {
            if (id == null || !expected.contains(new Request(user, queue, id))) {
                return null;
            }
        }
        return new Reply(Addresses.sharedKey(queue), withOriginalId(message, id));
    }

    private static BasicProperties withOriginalId(BasicProperties reply, String id) {
        if (id.equals(SUBSTITUTE_ID)) {
            return reply.change().text(Property.CORRELATION_ID, null).build();
        }
        if (!BINARY_ID_TEXT.matcher(id).matches()) {
            return reply;
        }
        byte[] binary = HEX.parseHex(id, BINARY_ID.length(), id.length());
        return reply.change()
                .text(Property.CORRELATION_ID, null)
                .build()
                .withLogHeaders(List.of(new Header(HeaderNames.CORRELATION_ID, binary)));
    }
}
