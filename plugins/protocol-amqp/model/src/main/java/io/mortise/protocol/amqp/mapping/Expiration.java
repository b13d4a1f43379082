// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;

/** The property {@code expiration}: milliseconds, as text. */
public final class Expiration {
    /** RabbitMQ's bound: ten years. */
    private static final long MAX_MILLIS = 315_360_000_000L;

    private Expiration() {}

    /**
     * The lifetime in milliseconds; -1 for ever.
     *
     * @throws AmqpException PRECONDITION_FAILED: it is no number, or out of range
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
