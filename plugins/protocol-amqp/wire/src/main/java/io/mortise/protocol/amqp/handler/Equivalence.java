// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.jspecify.annotations.Nullable;

/**
 * Checks that a redeclaration is equivalent to the existing queue or exchange, with RabbitMQ's
 * comparison and error texts.
 */
final class Equivalence {
    private final String thing;

    /**
     * Creates a comparison.
     *
     * @param thing the queue or exchange as named in error texts
     */
    Equivalence(String thing) {
        this.thing = thing;
    }

    void check(String field, Object current, Object received) {
        if (!current.equals(received)) {
            throw inequivalent(field, "'" + received + "'", "'" + current + "'");
        }
    }

    void check(String argument, FieldTable current, FieldTable received) {
        FieldValue before = current.get(argument);
        FieldValue now = received.get(argument);
        boolean same = now == null ? before == null : before != null && now.isEquivalentTo(before);
        if (!same) {
            throw inequivalent(argument, text(now), text(before));
        }
    }

    private static String text(@Nullable FieldValue value) {
        return value == null
                ? "none"
                : "the value '" + value.value() + "' of type '" + value.typeName() + "'";
    }

    private AmqpException inequivalent(String field, String received, String current) {
        return new AmqpException(
                ReplyCode.PRECONDITION_FAILED,
                "inequivalent arg '"
                        + field
                        + "' for "
                        + thing
                        + ": received "
                        + received
                        + " but current is "
                        + current);
    }
}
