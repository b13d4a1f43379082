// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;

/** Parses the {@code expiration} property, a number of milliseconds as text. */
public final class Expiration {
    /** RabbitMQ's maximum: ten years. */
    private static final long MAX_MILLIS = 315_360_000_000L;

    private Expiration() {}

    /**
     * Returns the lifetime in milliseconds, or -1 if the message does not expire.
     *
     * @throws AmqpException PRECONDITION_FAILED if the value is not a number or is out of range
     */
    public static long millis(BasicProperties properties) {
        String text = properties.text(Property.EXPIRATION);
        if (text == null) {
            return -1;
        }
        long millis = parse(text);
        if (millis < 0 || millis > MAX_MILLIS) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "invalid expiration '" + text + "'");
        }
        return millis;
    }

    private static long parse(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
