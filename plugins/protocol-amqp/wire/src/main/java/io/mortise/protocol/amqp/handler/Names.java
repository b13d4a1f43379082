// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;

import java.util.Base64;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** Generates server-assigned names and validates the names that clients choose. */
public final class Names {
    private static final String RESERVED = "amq.";
    private static final int RANDOM_BYTES = 16;

    private Names() {}

    /** Generates a random name, such as RabbitMQ's {@code amq.gen-...} and {@code amq.ctag-...}. */
    public static String random(String prefix, RandomGenerator random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return prefix + "-" + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Removes line breaks from a name, as RabbitMQ does. */
    static String strip(String name) {
        return name.replace("\n", "").replace("\r", "");
    }

    /** Rejects a new name that has the reserved prefix or contains a NUL. */
    static void check(String kind, String name) {
        if (name.startsWith(RESERVED)) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    kind + " name '" + name + "' contains reserved prefix 'amq.*'");
        } else if (name.indexOf('\0') >= 0) {
            throw new AmqpException(ReplyCode.PRECONDITION_FAILED, kind + " name contains a NUL");
        }
    }

    /** Formats a resource as it is named in error texts. */
    public static String of(String kind, String name, String virtualHost) {
        return kind + " '" + name + "' in vhost '" + virtualHost + "'";
    }

    static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
