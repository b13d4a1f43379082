// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.record;

/**
 * Names of record headers that carry properties across protocols; docs/mapping.md is the whole
 * table. Names with the prefix {@code m.} are the broker's: believed only in batches with {@link
 * BatchHeader#BROKER_BUILT}.
 */
public final class HeaderNames {
    /** MIME type of the value, UTF-8. */
    public static final String CONTENT_TYPE = "content-type";

    /** Address that an answer goes to (MQTT Response Topic), UTF-8. */
    public static final String REPLY_TO = "reply-to";

    /** Opaque bytes that an answer repeats (MQTT Correlation Data). */
    public static final String CORRELATION_ID = "correlation-id";

    /** Prefix of the broker's own headers. */
    public static final String RESERVED_PREFIX = "m.";

    /** Quality of service that it was published at: one byte 0 or 2; absent means 1. */
    public static final String QOS = "m.q";

    /** Published with the retain flag: an empty value. */
    public static final String RETAINED = "m.r";

    /**
     * Lifetime from the record's timestamp, or from {@link #DUE} if that is later, big endian: four
     * bytes, unsigned, are seconds, eight are milliseconds.
     */
    public static final String EXPIRY = "m.x";

    /** Priority of the message: one byte, unsigned; absent means 0. */
    public static final String PRIORITY = "m.p";

    /**
     * A {@code Publisher} has the message held until then: milliseconds since 1970, eight bytes,
     * big endian.
     */
    public static final String DUE = "m.d";

    /**
     * An inbound exactly-once publish: session incarnation (8 bytes), the session's count of such
     * publishes (8), packet identifier (2), all big endian, client id (UTF-8).
     */
    public static final String EXACTLY_ONCE = "m.e";

    /** Session that published, for subscriptions that do not want their own: client id (UTF-8). */
    public static final String ORIGIN = "m.o";

    /** MQTT Payload Format Indicator 1 (UTF-8 text): an empty value. */
    public static final String UTF8_PAYLOAD = "m.u";

    /**
     * Of a message published by AMQP 0-9-1: exchange and routing key, each with its length in one
     * byte before it, then property flags and properties as they came.
     */
    public static final String AMQP = "m.a";

    /**
     * Of such a message whose routing keys say more than {@link #AMQP}: a field table with all of
     * them ({@code keys}) if it is a dead letter, and those that consumers are not shown ({@code
     * hidden}).
     */
    public static final String AMQP_KEYS = "m.k";

    /**
     * The name of a queue that was full and does not get the message although a filter matches it,
     * UTF-8. Repeated for each such queue.
     */
    public static final String REFUSED_BY = "m.n";

    private HeaderNames() {}
}
