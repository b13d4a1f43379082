// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import java.util.List;

/**
 * A column as the database describes it.
 *
 * @param type as the database writes it, e.g. {@code numeric(10,2)}
 * @param size characters of a text, digits of a decimal, bits of a whole number or of the numbers
 *     in JSON, the fixed length of binary values, or M of MySQL's {@code float(M,D)}; 0: no limit
 * @param digits after the point, of a decimal, of money, of a {@code float(M,D)} or of seconds
 * @param unsigned a whole number that is never negative
 * @param labels of a MySQL enum or set, which would accept similar texts and numbers as labels
 * @param nullable whether it takes NULL
 * @param filledIn whether the database gives it a value when none is given
 * @param computed whether nobody can give it a value
 * @param text what is to be known of its characters
 */
public record Column(
        String name,
        Kind kind,
        String type,
        int size,
        int digits,
        boolean unsigned,
        List<String> labels,
        boolean nullable,
        boolean filledIn,
        boolean computed,
        Characters text) {
    public Column {
        labels = List.copyOf(labels);
    }

    /** What values it takes. */
    public enum Kind {
        BOOLEAN,
        INTEGER,
        DECIMAL,
        /** Binary floating point of 4 bytes. */
        SINGLE,
        /** Of 8. */
        DOUBLE,
        TEXT,
        BYTES,
        DATE,
        TIME,
        /** Date and time without a zone. */
        LOCAL_TIMESTAMP,
        /** A moment, whatever the zone in which it is shown. */
        TIMESTAMP,
        JSON,
        /** Of one dimension or several. */
        ARRAY,
        /** The database reads it from text. */
        OTHER
    }

    /** What is to be known of a text column's character set and collation. */
    public enum Characters {
        /** Every character, and texts are equal only if all their characters are. */
        EXACT,
        /** Texts that differ, in case for example, may be equal. */
        FOLDED,
        /** As {@link #FOLDED}; characters beyond U+FFFF do not fit. */
        FOLDED_BASIC_PLANE,
        /** Characters beyond U+FFFF do not fit. */
        BASIC_PLANE;

        /** Whether a comparison may find two different texts equal. */
        public boolean folded() {
            return this == FOLDED || this == FOLDED_BASIC_PLANE;
        }

        /** Whether characters beyond U+FFFF do not fit. */
        public boolean basicPlane() {
            return this == BASIC_PLANE || this == FOLDED_BASIC_PLANE;
        }
    }
}
