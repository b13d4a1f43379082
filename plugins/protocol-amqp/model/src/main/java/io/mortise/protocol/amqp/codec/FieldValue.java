// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * A value in a field table.
 *
 * @param type the letter on the wire; RabbitMQ's differ from the specification's
 * @param value Boolean; Long for every whole number; Double for {@code f} and {@code d};
 *     BigDecimal; String for {@code S}, read as UTF-8; LongString for {@code x}; Instant; List of
 *     FieldValue; FieldTable; null for {@code V}
 */
public record FieldValue(char type, @Nullable Object value) {
    /** Returns the name of the type as it appears in RabbitMQ's error texts. */
    public String typeName() {
        return switch (type) {
            case 't' -> "bool";
            case 'b' -> "byte";
            case 'B' -> "unsignedbyte";
            case 's' -> "short";
            case 'u' -> "unsignedshort";
            case 'I' -> "signedint";
            case 'i' -> "unsignedint";
            case 'l', 'L' -> "long";
            case 'f' -> "float";
            case 'd' -> "double";
            case 'D' -> "decimal";
            case 'S' -> "longstr";
            case 'A' -> "array";
            case 'T' -> "timestamp";
            case 'F' -> "table";
            case 'x' -> "binary";
            default -> "void";
        };
    }

    /** Returns true if the value is an integer of any width. */
    public boolean isWhole() {
        return value instanceof Long;
    }

    /**
     * Returns true if the values are equal, ignoring numeric width. Used to compare declarations.
     */
    public boolean isEquivalentTo(FieldValue other) {
        return kind() == other.kind() && Objects.equals(value, other.value);
    }

    private char kind() {
        return switch (type) {
            case 'b', 'B', 's', 'u', 'I', 'i', 'L' -> 'l';
            case 'f' -> 'd';
            default -> type;
        };
    }
}
