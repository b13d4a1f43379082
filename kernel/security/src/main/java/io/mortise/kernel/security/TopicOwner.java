// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/**
 * The AMQP queue or exchange whose messages are stored in a topic or at an address, as
 * docs/mapping.md specifies.
 *
 * @param name null for a topic that all queues, or all transient exchanges, share
 */
record TopicOwner(ResourceType type, @Nullable String name) {
    /** The name by which rules refer to the default exchange. */
    static final String DEFAULT_EXCHANGE = "amq.default";

    private static final String QUEUES = "amq.default";
    private static final String STREAM = "amq.queue.";
    private static final String TRANSIENT_EXCHANGES = "amq.transient";
    private static final String EXCHANGE = "amq.exchange.";

    /** Returns the owner of a topic or an address that begins with {@code amq.}. */
    static TopicOwner of(String address) {
        String[] levels = address.split("/", 3);
        String topic = levels[0];
        if (topic.equals(QUEUES) || topic.equals(TRANSIENT_EXCHANGES)) {
            return new TopicOwner(
                    typeOf(topic), levels.length == 1 ? null : unescape(levels[1], '%'));
        }
        String prefix = topic.startsWith(STREAM) ? STREAM : EXCHANGE;
        return new TopicOwner(
                typeOf(topic),
                topic.startsWith(prefix) ? unescape(topic.substring(prefix.length()), '_') : topic);
    }

    /** Returns the type of the owner of a topic or an address. Does not allocate. */
    static ResourceType typeOf(String address) {
        boolean ofQueue =
                address.startsWith(STREAM)
                        || address.equals(QUEUES)
                        || address.startsWith(QUEUES + "/");
        return ofQueue ? ResourceType.QUEUE : ResourceType.EXCHANGE;
    }

    /** Returns true if a queue or an exchange can own a topic whose name has the prefix. */
    static boolean mayOwnTopicWith(ResourceType type, String prefix) {
        return type == ResourceType.QUEUE
                ? QUEUES.startsWith(prefix) || overlap(prefix, STREAM)
                : overlap(prefix, CopyRules.AMQP) && !prefix.startsWith(STREAM);
    }

    private static boolean overlap(String prefix, String other) {
        return prefix.startsWith(other) || other.startsWith(prefix);
    }

    /** Replaces each mark that is followed by two hex digits with the byte that they stand for. */
    private static String unescape(String text, char mark) {
        byte[] bytes = text.getBytes(UTF_8);
        var out = new ByteArrayOutputStream(bytes.length);
        int i = 0;
        while (i < bytes.length) {
            if (bytes[i] == mark
                    && i + 2 < bytes.length
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2])) {
                out.write(
                        (HexFormat.fromHexDigit(bytes[i + 1]) << 4)
                                | HexFormat.fromHexDigit(bytes[i + 2]));
                i += 3;
            } else {
                out.write(bytes[i++]);
            }
        }
        return out.toString(UTF_8);
    }
}
