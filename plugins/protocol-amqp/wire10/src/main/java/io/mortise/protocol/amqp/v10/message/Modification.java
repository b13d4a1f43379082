// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import io.mortise.protocol.amqp.codec.FieldTable;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Modified;

import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The message annotations of the outcome {@code modified} (AMQP 1.0, 3.4.5).
 *
 * @param annotations those that the message keeps
 * @param dueMillis the time of its next delivery, or 0 for at once
 */
public record Modification(FieldTable annotations, long dueMillis) {
    private static final Modification NONE = new Modification(FieldTable.EMPTY, 0);

    /**
     * Reads an outcome.
     *
     * @throws ConditionException if an annotation is invalid
     */
    public static Modification of(Modified outcome, long nowMillis) {
        Map<Symbol, Object> given = outcome.getMessageAnnotations();
        if (given == null || given.isEmpty()) {
            return NONE;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        long dueMillis = 0;
        for (Map.Entry<?, Object> each : given.entrySet()) {
            String name = String.valueOf(each.getKey());
            if (!name.startsWith("x-")
                    || !FieldConversion.isShortString(name)
                    || AnnotationNames.isSetByBroker(name)
                    || name.equals(ForeignMessage.DEATH_HEADER)
                    || name.startsWith("x-mortise-")) {
                throw ConditionException.invalid(
                        "an outcome cannot set the annotation '" + name + "'");
            } else if (name.equals(AnnotationNames.DELIVERY_TIME)) {
                dueMillis = millis(name, each.getValue());
            } else if (name.equals(AnnotationNames.DELIVERY_DELAY)) {
                dueMillis =
                        nowMillis
                                + Math.clamp(millis(name, each.getValue()), 0, Long.MAX_VALUE / 2);
            } else {
                kept.put(name, each.getValue());
            }
        }
        return new Modification(FieldConversion.toTable(kept), dueMillis);
    }

    private static long millis(String name, Object time) {
        return switch (time) {
            case Instant instant -> instant.toEpochMilli();
            case Date date -> date.toInstant().toEpochMilli();
            case Number number -> number.longValue();
            case null, default ->
                    throw ConditionException.invalid(name + " must be a timestamp or a number");
        };
    }
}
