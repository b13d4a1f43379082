// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import java.util.List;

/**
 * A column as the database describes it.
 *
 * @param type the SQL type as the database reports it, e.g. {@code numeric(10,2)}
 * @param size the maximum characters of a text, the precision of a decimal, the bits of an integer
 *     or of the numbers in JSON, or the fixed length of binary values; 0 if there is no limit
 * @param digits the fractional digits of a decimal, of money or of seconds
 * @param unsigned whether the column is an unsigned integer
 * @param labels the labels of a MySQL enum or set; MySQL would also accept similar texts and
 *     numbers as labels
 * @param nullable whether the column accepts NULL
 * @param filledIn whether the database supplies a value if an insert has none
 * @param computed whether the column is generated and cannot be written
 * @param text the properties of the column's character set and collation
 * @param characterSet MySQL's name of the column's character set, or empty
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
        Characters text,
        String characterSet) {
    public Column {
        labels = List.copyOf(labels);
    }

    /** Returns true for PostgreSQL's json and MariaDB's json, which store the text unparsed. */
    public boolean keepsJsonText() {
        return kind == Kind.JSON && size == 0 && !type.equals("jsonb");
    }

    /** The category of a column's SQL type. */
    public enum Kind {
        BOOLEAN,
        INTEGER,
        DECIMAL,
        /** Binary floating point of 4 bytes. */
        SINGLE,
        /** Binary floating point of 8 bytes. */
        DOUBLE,
        TEXT,
        BYTES,
        DATE,
        TIME,
        /** Date and time without a zone. */
        LOCAL_TIMESTAMP,
        /** An instant, independent of the time zone in which it is displayed. */
        TIMESTAMP,
        JSON,
        /** An array of one or more dimensions. */
        ARRAY,
        /** Any other type. The database parses its values from text. */
        OTHER
    }

    /** The properties of a text column's character set and collation. */
    public enum Characters {
        /** Stores all Unicode characters and compares texts exactly. */
        EXACT,
        /** Different texts may compare as equal, for example if they differ only in case. */
        FOLDED,
        /** Compares like {@link #FOLDED}, and cannot store characters beyond U+FFFF. */
        FOLDED_BASIC_PLANE,
        /** Cannot store characters beyond U+FFFF. */
        BASIC_PLANE;

        /** Returns true if the collation may treat two different texts as equal. */
        public boolean folded() {
            return this == FOLDED || this == FOLDED_BASIC_PLANE;
        }

        /** Returns true if the column cannot store characters beyond U+FFFF. */
        public boolean basicPlane() {
            return this == BASIC_PLANE || this == FOLDED_BASIC_PLANE;
        }
    }
}
