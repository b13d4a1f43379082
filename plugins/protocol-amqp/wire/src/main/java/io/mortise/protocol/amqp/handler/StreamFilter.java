// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A stream consumer's filter, which compares {@code x-stream-filter} with the header {@code
 * x-stream-filter-value}.
 *
 * @param values the accepted values, or null to accept all messages
 * @param unfiltered whether messages without the header, or with an empty one, are accepted too
 */
public record StreamFilter(@Nullable Set<String> values, boolean unfiltered) {
    private static final String VALUE = "x-stream-filter-value";

    /** Reads the arguments of basic.consume. */
    public static StreamFilter of(FieldTable arguments) {
        FieldValue filter = arguments.get("x-stream-filter");
        FieldValue unfiltered = arguments.get("x-stream-match-unfiltered");
        return new StreamFilter(
                filter == null ? null : texts(filter),
                unfiltered != null && Boolean.TRUE.equals(unfiltered.value()));
    }

    private static Set<String> texts(FieldValue filter) {
        Set<String> texts = new HashSet<>();
        List<?> all = filter.value() instanceof List<?> list ? list : List.of(filter);
        for (Object one : all) {
            if (one instanceof FieldValue value && value.value() instanceof String text) {
                texts.add(text);
            }
        }
        return texts;
    }

    public boolean matches(BasicProperties properties) {
        if (values == null) {
            return true;
        }
        FieldValue value = properties.headers().get(VALUE);
        String text = value == null ? "" : String.valueOf(value.value());
        return (text.isEmpty() && unfiltered) || (value != null && values.contains(text));
    }
}
