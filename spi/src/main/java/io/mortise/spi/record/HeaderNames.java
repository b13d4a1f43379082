// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.record;

/**
 * The names of the record headers that carry message properties across protocols. The complete
 * table is in docs/mapping.md. Names with the prefix {@code m.} are reserved for the broker, and
 * are trusted only in batches that have {@link BatchHeader#BROKER_BUILT} set.
 */
public final class HeaderNames {
    /** The MIME type of the record's value, as UTF-8. */
    public static final String CONTENT_TYPE = "content-type";

    /** The address to which a response is sent (MQTT Response Topic), as UTF-8. */
    public static final String REPLY_TO = "reply-to";

    /** Opaque bytes that a response repeats (MQTT Correlation Data). */
    public static final String CORRELATION_ID = "correlation-id";

    /**
     * The time at which the message expires, in milliseconds since the Unix epoch, as decimal text.
     * A producer or source may set it, so it carries a lifetime through connectors and through
     * Kafka. If {@link #EXPIRY} is present too, the earlier time applies.
     *
     * @since 1.4
     */
    public static final String DEADLINE = "__mortise.expires";

    /** The prefix of the headers that are reserved for the broker. */
    public static final String RESERVED_PREFIX = "m.";

    /**
     * The quality of service with which the message was published, as one byte with the value 0 or
     * 2. An absent header means QoS 1.
     */
    public static final String QOS = "m.q";

    /** Marks a message that was published with the retain flag. The value is empty. */
    public static final String RETAINED = "m.r";

    /**
     * The lifetime of the message, measured from the record's timestamp or from {@link #DUE},
     * whichever is later. The value is big-endian: either four bytes of unsigned seconds or eight
     * bytes of milliseconds.
     */
    public static final String EXPIRY = "m.x";

    /**
     * The priority of the message, as one unsigned byte. Without it, the queue's default applies.
     */
    public static final String PRIORITY = "m.p";

    /**
     * The time until which a {@code Publisher} holds the message back, in milliseconds since the
     * Unix epoch, as eight big-endian bytes.
     */
    public static final String DUE = "m.d";

    /**
     * Identifies an inbound exactly-once publish. The value consists of the session incarnation (8
     * bytes), the session's count of such publishes (8 bytes) and the packet identifier (2 bytes),
     * all big-endian, followed by the client id as UTF-8.
     */
    public static final String EXACTLY_ONCE = "m.e";

    /**
     * The client id of the publishing session, as UTF-8. It is used by subscriptions that exclude
     * their session's own messages.
     */
    public static final String ORIGIN = "m.o";

    /** Marks a payload as UTF-8 text (MQTT Payload Format Indicator 1). The value is empty. */
    public static final String UTF8_PAYLOAD = "m.u";

    /**
     * The envelope of a message that was published with AMQP 0-9-1. The value consists of the
     * exchange and the routing key, each preceded by its length in one byte, followed by the
     * property flags and properties as they were received.
     */
    public static final String AMQP = "m.a";

    /**
     * The routing keys of an AMQP 0-9-1 message that {@link #AMQP} does not contain, as a field
     * table. The entry {@code keys} holds all routing keys of a dead letter, and {@code hidden}
     * holds those that are not shown to consumers. For any other message, {@code key} holds a
     * routing key that exceeds the 255 bytes for which {@link #AMQP} has room.
     */
    public static final String AMQP_KEYS = "m.k";

    /**
     * The name of a queue, as UTF-8, that was full and therefore does not receive the message
     * although one of its filters matches. The header is repeated for each such queue.
     */
    public static final String REFUSED_BY = "m.n";

    /**
     * Marks a further record of a message that was stored at several addresses. Subscriptions whose
     * filter begins with a wildcard skip it, so that they get the message once. The value is empty.
     */
    public static final String COPY = "m.C";

    /**
     * Identifies the original of a record that an AMQP binding has copied from another protocol's
     * message. The value consists of the original's timestamp (8 bytes, big-endian) and its address
     * as UTF-8.
     */
    public static final String RELAYED_FROM = "m.A";

    /**
     * The sections of an AMQP 1.0 message apart from the content of its body, which is the record's
     * value.
     */
    public static final String AMQP_SECTIONS = "m.b";

    /**
     * The typed values that selectors see, as {@code io.mortise.spi.queue.SelectorValues} encodes
     * them.
     */
    public static final String SELECTOR_VALUES = "m.t";

    private HeaderNames() {}
}
