// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.mapping.RecordMappingException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the values that a database parses from text, for the types whose parser rounds, cuts or
 * reinterprets a value without an error.
 */
final class TextValues {
    /** The end of the reason for an interval that {@link IntervalFields} rejects. */
    static final String SMALLER_FIELDS =
            "has a part that the type does not keep, or a notation that cannot be checked;"
                    + " round.values=true allows it";

    private static final int MAX_NAME_BYTES = 63;
    private static final int MICROSECONDS = 6;
    private static final Pattern YEAR =
            Pattern.compile("0{1,4}|19(?!00)\\d\\d|20\\d\\d|21[0-4]\\d|215[0-5]");
    private static final Pattern PRECISION = Pattern.compile("\\((\\d)\\)");

    /**
     * The fraction of seconds, in a time of day, before a unit that begins with S, or without a
     * unit.
     */
    private static final Pattern SECONDS =
            Pattern.compile("(?i):\\d\\d?\\.(\\d++)|\\.(\\d++)\\s*+(?:s|$)");

    private static final Pattern FRACTION = Pattern.compile("\\.(\\d++)");
    private static final Pattern INDEX = Pattern.compile("\\s*[-+]?\\d+\\s*");

    private TextValues() {}

    /** Validates a text for the column, and returns it in the form to send to the database. */
    static String checked(Column column, String text, boolean round) throws RecordMappingException {
        String type = column.type();
        if (!column.labels().isEmpty()) {
            boolean labelled =
                    type.startsWith("set")
                            ? text.isEmpty()
                                    || Stream.of(text.split(",", -1))
                                            .allMatch(it -> isLabel(column, it))
                            : isLabel(column, text);
            require(labelled, column, "the value is not among its labels");
        } else if (type.equals("year") || type.equals("year(4)")) {
            require(YEAR.matcher(text).matches(), column, "takes 0 and 1901 to 2155");
            return text.startsWith("0") ? "0000" : text; // MySQL reads the text 0 as 2000.
        } else if (type.equals("name") || type.equals("\"char\"")) {
            require(
                    !exceedsBytes(type, text),
                    column,
                    "the value has more than " + maxBytes(type) + " bytes");
        } else if (!round && losesDigits(column, text)) {
            throw rejection(column, "the value has more digits" + Values.remedy());
        } else if (!round && type.startsWith("interval") && IntervalFields.loses(type, text)) {
            throw rejection(column, "the value " + SMALLER_FIELDS);
        }
        return text;
    }

    /** Returns true if PostgreSQL's type name or "char" would cut the text. */
    static boolean exceedsBytes(String type, String text) {
        int bytes = maxBytes(type);
        return text.getBytes(UTF_8).length > bytes
                && !(bytes == 1 && text.matches("\\\\[0-3][0-7]{2}"));
    }

    private static int maxBytes(String type) {
        return type.startsWith("name") ? MAX_NAME_BYTES : 1;
    }

    /**
     * Returns true if the text ends with white space and may exceed the bytes of one of MySQL's
     * text types. Even in strict mode, MySQL reports no error if it cuts only white space.
     */
    static boolean losesWhiteSpace(Column column, String text) {
        if (text.isEmpty()
                || text.charAt(text.length() - 1) > ' '
                || column.characterSet().isEmpty()) {
            return false;
        }
        return switch (column.type()) {
            case "tinytext" -> bytes(column.characterSet(), text) > 0xff;
            case "text" -> bytes(column.characterSet(), text) > 0xffff;
            case "mediumtext" -> bytes(column.characterSet(), text) > 0xff_ffff;
            default -> false;
        };
    }

    /** Returns the length in a character set of MySQL, or an upper bound for East Asian ones. */
    private static long bytes(String characterSet, String text) {
        return switch (characterSet) {
            case "utf8", "utf8mb3", "utf8mb4" -> text.getBytes(UTF_8).length;
            case "ucs2", "utf16", "utf16le" -> 2L * text.length();
            case "utf32" -> 4L * text.codePointCount(0, text.length());
            case "big5", "cp932", "euckr", "gb2312", "gbk", "sjis" -> bytes(text, 2);
            case "eucjpms", "ujis" -> bytes(text, 3);
            case "gb18030" -> bytes(text, 4);
            default -> text.length();
        };
    }

    private static long bytes(String text, int beyondAscii) {
        return text.codePoints().mapToLong(it -> it < 0x80 ? 1 : beyondAscii).sum();
    }

    /**
     * MySQL reads a number as the position of a label, and compares labels by the collation. Its
     * catalog garbles labels with a backslash or an emoji, so those are left to the server.
     */
    private static boolean isLabel(Column column, String text) {
        return column.labels().contains(text)
                || (!INDEX.matcher(text).matches()
                        && column.labels().stream()
                                .anyMatch(it -> it.contains("?") || it.contains("\\")));
    }

    /** Returns true if an amount of money, an interval or a time with zone would be rounded. */
    static boolean losesDigits(Column column, String text) {
        String type = column.type();
        if (type.startsWith("money")) {
            return exceeds(FRACTION.matcher(text), column.digits());
        }
        if (type.startsWith("interval") || type.startsWith("time")) {
            Matcher precision = PRECISION.matcher(type);
            return exceeds(
                    SECONDS.matcher(text),
                    precision.find() ? Integer.parseInt(precision.group(1)) : MICROSECONDS);
        }
        return false;
    }

    private static boolean exceeds(Matcher fractions, int digits) {
        while (fractions.find()) {
            String fraction = fractions.group(fractions.start(1) >= 0 ? 1 : 2);
            if (fraction.chars().skip(digits).anyMatch(it -> it != '0')) {
                return true;
            }
        }
        return false;
    }

    private static void require(boolean condition, Column column, String fault)
            throws RecordMappingException {
        if (!condition) {
            throw rejection(column, fault);
        }
    }

    private static RecordMappingException rejection(Column column, String fault) {
        return new RecordMappingException(
                "column '" + column.name() + "' is of type " + column.type() + ", and " + fault);
    }
}
