// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.routing.Exchange;
import io.netty.buffer.ByteBufUtil;

import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;

/**
 * The address of a terminus or message, as an exchange and a routing key. A queue is its name in
 * the default exchange.
 *
 * @param kind the kind of node that a JMS client expects there
 * @param form what the notation of the address implies for a link
 */
public record NodeAddress(String exchange, String key, Kind kind, Form form) {
    private static final int MAX_NAME_BYTES = 255;

    /** The kinds of JMS destinations, in the order of their codes in message annotations. */
    public enum Kind {
        QUEUE("queue"),
        TOPIC("topic"),
        TEMPORARY_QUEUE("temporary-queue"),
        TEMPORARY_TOPIC("temporary-topic"),
        UNSPECIFIED("");

        private static final List<Kind> DESTINATIONS =
                List.of(QUEUE, TOPIC, TEMPORARY_QUEUE, TEMPORARY_TOPIC);

        private final String capability;

        Kind(String capability) {
            this.capability = capability;
        }

        /** Returns the kind that the capabilities of a terminus name. */
        public static Kind ofCapabilities(Symbol @Nullable [] capabilities) {
            return DESTINATIONS.stream()
                    .filter(it -> FieldConversion.contains(capabilities, it.capability))
                    .findFirst()
                    .orElse(UNSPECIFIED);
        }

        static Kind ofAnnotation(@Nullable Object value) {
            return value instanceof Number code
                            && code.intValue() >= 0
                            && code.intValue() < DESTINATIONS.size()
                    ? DESTINATIONS.get(code.intValue())
                    : UNSPECIFIED;
        }

        byte code() {
            return (byte) DESTINATIONS.indexOf(this);
        }

        public boolean isTopic() {
            return this == TOPIC || this == TEMPORARY_TOPIC;
        }
    }

    /** The notations of addresses. All but the first are RabbitMQ's version 1. */
    public enum Form {
        /** Names a node that must exist. */
        EXISTING,
        /** Names a queue that is created when a link attaches to it. */
        DECLARED,
        /** Names an exchange and a key, which a receiver reads through a queue of its own. */
        BOUND,
        /** Like {@link #BOUND}, but the routing key of a message is its subject. */
        KEY_IN_SUBJECT
    }

    public NodeAddress(String exchange, String key, Kind kind) {
        this(exchange, key, kind, Form.EXISTING);
    }

    public NodeAddress {
        checkName(exchange);
        checkName(key);
    }

    /** Returns the address of a queue that is not created on demand. */
    public static NodeAddress ofQueue(String name) {
        return new NodeAddress(Exchange.DEFAULT, name, Kind.UNSPECIFIED);
    }

    /**
     * Parses an address in either of RabbitMQ's formats, or the plain name of a queue or topic.
     *
     * @throws ConditionException if it is invalid
     */
    public static NodeAddress parse(String text, Kind kind) {
        if (text.isEmpty()) {
            throw ConditionException.invalid("the address is empty");
        }
        if (text.equals("$cbs")) {
            throw ConditionException.notImplemented("claims-based security; log in with SASL");
        }
        if (!text.startsWith("/")) {
            return kind.isTopic()
                    ? new NodeAddress(Exchange.AMQ_TOPIC, text, kind)
                    : new NodeAddress(Exchange.DEFAULT, text, kind, Form.DECLARED);
        }
        String[] parts = text.split("/", 5);
        boolean named = parts.length > 2 && !parts[2].isEmpty();
        if (named && parts[1].equals("queues") && parts.length == 3) {
            return ofExistingQueue(decode(parts[2]), kind);
        }
        if (named && parts[1].equals("exchanges") && parts.length <= 4) {
            return new NodeAddress(
                    decode(parts[2]), parts.length == 4 ? decode(parts[3]) : "", kind);
        }
        return parseVersion1(text, kind);
    }

    private static NodeAddress ofExistingQueue(String name, Kind kind) {
        // A JMS client also uses such an address for replies, which must not create a queue.
        return new NodeAddress(
                Exchange.DEFAULT, name, kind == Kind.UNSPECIFIED ? kind : Kind.TEMPORARY_QUEUE);
    }

    /** In this format only the slash is percent-encoded. */
    private static NodeAddress parseVersion1(String text, Kind kind) {
        String[] parts = text.replaceFirst("^/amq/queue/", "/queues/").split("/", 5);
        String type = parts[1];
        String name = parts.length > 2 ? parts[2].replace("%2F", "/") : "";
        if (parts.length == 2 && type.equals("queue")) {
            return new NodeAddress(Exchange.DEFAULT, "", kind, Form.KEY_IN_SUBJECT);
        }
        if (parts.length == 4 && type.equals("exchange")) {
            return new NodeAddress(name, parts[3].replace("%2F", "/"), kind, Form.BOUND);
        }
        if (parts.length != 3 || name.isEmpty()) {
            throw unknownFormat(text);
        }
        return switch (type) {
            case "queue" -> new NodeAddress(Exchange.DEFAULT, name, kind, Form.DECLARED);
            case "queues" -> ofExistingQueue(name, kind);
            case "topic" -> new NodeAddress(Exchange.AMQ_TOPIC, name, kind, Form.BOUND);
            case "exchange" -> new NodeAddress(name, "", kind, Form.KEY_IN_SUBJECT);
            default -> throw unknownFormat(text);
        };
    }

    private static ConditionException unknownFormat(String text) {
        return ConditionException.notImplemented(
                "the address '"
                        + text
                        + "'; use /queues/QUEUE or /exchanges/EXCHANGE/KEY, with percent-encoded"
                        + " names");
    }

    /** Returns a name or key if AMQP 0-9-1 can express it, and throws otherwise. */
    public static String checkName(String name) {
        if (ByteBufUtil.utf8Bytes(name) > MAX_NAME_BYTES
                || name.indexOf('\0') >= 0
                || name.indexOf('\n') >= 0
                || name.indexOf('\r') >= 0) {
            throw ConditionException.invalid(
                    "a name or key has at most %s bytes, and no NUL or line break: '%s'"
                            .formatted(MAX_NAME_BYTES, name));
        }
        return name;
    }

    /** Decodes a percent-encoded segment of a path. */
    public static String decode(String segment) {
        try {
            String decoded = URLDecoder.decode(segment.replace("+", "%2B"), UTF_8);
            if (decoded.indexOf('\uFFFD') >= 0) {
                throw ConditionException.invalid("'" + segment + "' does not encode UTF-8");
            }
            return decoded;
        } catch (IllegalArgumentException _) {
            throw ConditionException.invalid("invalid percent-encoding in '" + segment + "'");
        }
    }

    /** Percent-encodes a segment of a path. */
    public static String encode(String segment) {
        return URLEncoder.encode(segment, UTF_8).replace("+", "%20");
    }

    /** Returns the path of an exchange and key, or of a queue for the default exchange. */
    static String path(String exchange, String key) {
        return exchange.isEmpty()
                ? "/queues/" + encode(key)
                : "/exchanges/" + encode(exchange) + (key.isEmpty() ? "" : "/" + encode(key));
    }

    /** Returns the address in the format of RabbitMQ 4. */
    public String path() {
        return path(exchange, key);
    }

    public boolean isQueue() {
        return exchange.isEmpty();
    }

    /** Returns true for a JMS queue, which is created when it is first used. */
    public boolean createsQueue() {
        return isQueue() && kind == Kind.QUEUE && !key.isEmpty();
    }

    /**
     * Returns true if a link creates the queue when it attaches. A missing temporary queue belongs
     * to a requester that has disconnected, and is not created.
     */
    public boolean createsQueueAtAttach() {
        return createsQueue()
                || (form == Form.DECLARED && kind == Kind.UNSPECIFIED && !key.startsWith("amq."));
    }

    /** Returns true if this is the address of one queue, whatever the subject of a message is. */
    public boolean isOneQueue() {
        return isQueue() && form != Form.KEY_IN_SUBJECT;
    }

    /** Returns true if a receiver of this exchange gets a queue of its own. */
    public boolean isSubscribable() {
        return kind.isTopic() || form != Form.EXISTING;
    }

    /** Returns the address of a message with the given subject. */
    NodeAddress forSubject(@Nullable String subject) {
        return form == Form.KEY_IN_SUBJECT
                ? new NodeAddress(exchange, subject == null ? "" : subject, kind)
                : this;
    }
}
