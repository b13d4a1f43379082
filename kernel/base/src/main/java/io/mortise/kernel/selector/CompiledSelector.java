// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A parsed {@link Selector} that can be evaluated against message headers. Thread-safe. */
public final class CompiledSelector {
    private final Selector selector;
    private final Term condition;

    /**
     * Parses a selector.
     *
     * @throws IllegalArgumentException if it is invalid; the message gives the error and its
     *     position
     */
    public CompiledSelector(Selector selector) {
        this.selector = selector;
        condition = SelectorParser.parse(selector.text());
    }

    /** Returns the selector that was parsed. */
    public Selector selector() {
        return selector;
    }

    /** Returns a selector's syntax error and its position, or null if it is valid or null. */
    public static @Nullable String fault(@Nullable Selector selector) {
        try {
            if (selector != null) {
                SelectorParser.parse(selector.text());
            }
            return null;
        } catch (IllegalArgumentException wrong) {
            return wrong.getMessage();
        }
    }

    /** Returns the value that an identifier has in a borrowed message, or null. */
    public static @Nullable Object valueOf(String identifier, StoredMessage message) {
        return new MessageValues(message).get(identifier);
    }

    /** Returns true if the condition is TRUE for these headers, and false if FALSE or UNKNOWN. */
    public boolean selects(List<Header> headers) {
        return condition.truth(name -> MessageValues.text(headers, name)) == Truth.TRUE;
    }

    /**
     * Returns true if the condition is TRUE for a message, including its typed values and JMS
     * fields.
     */
    public boolean selects(StoredMessage message) {
        return condition.truth(new MessageValues(message)) == Truth.TRUE;
    }
}
