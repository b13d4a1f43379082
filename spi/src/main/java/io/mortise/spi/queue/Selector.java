// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

/**
 * A condition on the headers of a message, in the syntax of JMS 2.0, section 3.8.1. An example is
 * {@code type = 'car' AND (weight > 2500 OR colour IN ('red', 'blue'))}. The language has the
 * operators {@code = <> < <= > >=}, {@code + - * /}, {@code BETWEEN}, {@code IN}, {@code LIKE} with
 * {@code ESCAPE}, {@code IS NULL}, {@code AND}, {@code OR} and {@code NOT}, as well as strings in
 * single quotes, numbers, {@code TRUE} and {@code FALSE}.
 *
 * <p>An identifier refers to the first header of that name in {@link
 * io.mortise.spi.broker.StoredMessage#headers}. In double quotes it may contain any characters, as
 * in {@code "content-type"}.
 *
 * <p>Header values are text. A header is parsed as a number if it is compared with a number, and as
 * {@code true} or {@code false} if it is compared with a boolean. Two headers are compared as
 * numbers if both are numeric. If a header is missing or cannot be parsed as the required type, the
 * condition is neither true nor false, and the message is not selected.
 *
 * <p>In queues, a message with {@link SelectorValues} follows the type rules of JMS instead. For
 * other messages, {@code JMSCorrelationID}, {@code JMSPriority} and {@code JMSTimestamp} default to
 * the header {@code correlation-id}, to the priority or 4, and to the record's timestamp.
 *
 * <p>From the broker's feature level 23 on, queues also know the identifier {@code "m.address"},
 * which is the message's address, and the condition {@code identifier MATCHES 'a/#/+'}. Its pattern
 * is an address filter in which {@code #} may be any level.
 *
 * @param text the expression. It is parsed only when it is used, and a queue refuses a filter with
 *     an invalid selector
 */
public record Selector(String text) {
    private static final int MAX_CHARACTERS = 65_535;

    /**
     * Checks the length and characters of the text, but not its syntax.
     *
     * @throws IllegalArgumentException if the text is blank, is too long or contains NUL
     */
    public Selector {
        if (text.isBlank() || text.length() > MAX_CHARACTERS || text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    "a selector must not be blank, and must have at most "
                            + MAX_CHARACTERS
                            + " characters and no NUL");
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
