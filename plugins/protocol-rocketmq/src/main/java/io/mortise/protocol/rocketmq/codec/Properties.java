// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The names of message properties and their string encoding, in which U+0001 terminates a name and
 * U+0002 terminates a value.
 */
public final class Properties {
    public static final String KEYS = "KEYS";
    public static final String TAGS = "TAGS";
    public static final String UNIQUE_KEY = "UNIQ_KEY";
    public static final String SHARDING_KEY = "__SHARDINGKEY";
    public static final String DELAY_LEVEL = "DELAY";
    public static final String TIMER_DELAY_SECONDS = "TIMER_DELAY_SEC";
    public static final String TIMER_DELAY_MILLIS = "TIMER_DELAY_MS";
    public static final String TIMER_DELIVER_MILLIS = "TIMER_DELIVER_MS";
    public static final String TRANSACTIONAL = "TRAN_MSG";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String CHECK_IMMUNITY_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    public static final String CHECK_TIMES = "TRANSACTION_CHECK_TIMES";
    public static final String REAL_TOPIC = "REAL_TOPIC";
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String DEAD_TOPIC = "DLQ_ORIGIN_TOPIC";
    public static final String ORIGIN_MESSAGE_ID = "ORIGIN_MESSAGE_ID";
    public static final String CORRELATION_ID = "CORRELATION_ID";
    public static final String REPLY_TO_CLIENT = "REPLY_TO_CLIENT";
    public static final String CLUSTER = "CLUSTER";
    public static final String REGION = "MSG_REGION";
    public static final String TRACE_ON = "TRACE_ON";

    /** The value of {@link #REGION}. */
    public static final String DEFAULT_REGION = "DefaultRegion";

    public static final char NAME_END = 1;
    public static final char VALUE_END = 2;

    /**
     * The maximum encoded size of a producer's properties. The wire format allows 32 767 bytes, and
     * the broker adds a few properties of its own.
     */
    public static final int MAX_BYTES = 31_000;

    private Properties() {}

    /**
     * Parses encoded properties into a mutable, ordered map. Entries with an empty name or value
     * are skipped.
     */
    public static Map<String, String> parse(String text) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (int from = 0; from < text.length(); ) {
            int end = text.indexOf(VALUE_END, from);
            end = end < 0 ? text.length() : end;
            int nameEnd = text.indexOf(NAME_END, from, end);
            if (nameEnd > from && nameEnd < end - 1) {
                properties.put(text.substring(from, nameEnd), text.substring(nameEnd + 1, end));
            }
            from = end + 1;
        }
        return properties;
    }

    /** Encodes properties, all of which must be {@linkplain #expressible expressible}. */
    public static String text(Map<String, String> properties) {
        var text = new StringBuilder(128);
        for (Map.Entry<String, String> each : properties.entrySet()) {
            text.append(each.getKey()).append(NAME_END).append(each.getValue()).append(VALUE_END);
        }
        return text.toString();
    }

    /** Returns true if the property can be represented in the string encoding. */
    public static boolean expressible(String name, String value) {
        return !name.isEmpty()
                && name.indexOf(NAME_END) < 0
                && name.indexOf(VALUE_END) < 0
                && value.indexOf(VALUE_END) < 0;
    }
}
