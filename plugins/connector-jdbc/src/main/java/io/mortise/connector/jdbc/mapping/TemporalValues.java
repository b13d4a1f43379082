// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts ISO 8601 dates and times to a format that all supported databases accept. */
final class TemporalValues {
    private static final DateTimeFormatter READ =
            new DateTimeFormatterBuilder()
                    .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                    .optionalStart()
                    .appendOffsetId()
                    .optionalEnd()
                    .optionalStart()
                    .appendOffset("+HHmm", "Z")
                    .optionalEnd()
                    .toFormatter()
                    .withResolverStyle(ResolverStyle.STRICT);

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("HH:mm:ss")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .toFormatter();

    private static final DateTimeFormatter WRITTEN =
            new DateTimeFormatterBuilder().appendPattern("uuuu-MM-dd ").append(TIME).toFormatter();

    private static final String UTC = "+00:00";
    private static final int DATE_LENGTH = 10;
    private static final int NANO_DIGITS = 9;

    /** Times that are not a time of day. The database checks their range. */
    private static final Pattern DURATION =
            Pattern.compile("(-\\d{2,3}|2[4-9]|[3-9]\\d|\\d{3})(:\\d\\d:\\d\\d(?:\\.\\d+)?)");

    /** March 1973. A smaller number without a declared type is probably in seconds. */
    private static final long MIN_EPOCH_MILLIS = 100_000_000_000L;

    /** The year 5138. A greater number without a declared type is probably in microseconds. */
    private static final long MAX_EPOCH_MILLIS = 1_000 * MIN_EPOCH_MILLIS;

    private final boolean round;
    private final ZoneId zone;

    TemporalValues(boolean round, ZoneId zone) {
        this.round = round;
        this.zone = zone;
    }

    /** Converts a value for a column of a date, a time or both. */
    String convert(Column column, JsonNode value, FieldType.@Nullable Kind declared)
            throws RecordMappingException {
        if (value.isIntegralNumber() && value.canConvertToLong()) {
            return fromText(column, numberAsText(column, value.longValue(), declared));
        }
        if (!value.isTextual()) {
            throw Values.wrong(column, value);
        }
        String text = value.textValue();
        if (text.equals("infinity") || text.equals("-infinity")) {
            return text;
        }
        if (column.kind() == Kind.TIME) {
            Matcher duration = DURATION.matcher(text);
            if (duration.matches()) {
                return duration.group(1) + fromText(column, "00" + duration.group(2)).substring(2);
            }
        }
        return fromText(
                column, declared == FieldType.Kind.LOCAL_TIMESTAMP ? withoutZone(text) : text);
    }

    private static String numberAsText(
            Column column, long number, FieldType.@Nullable Kind declared)
            throws RecordMappingException {
        if (declared == FieldType.Kind.DATE && ChronoField.EPOCH_DAY.range().isValidValue(number)) {
            return LocalDate.ofEpochDay(number).toString();
        }
        if (declared == FieldType.Kind.TIME
                && ChronoField.MILLI_OF_DAY.range().isValidValue(number)) {
            return LocalTime.MIDNIGHT.with(ChronoField.MILLI_OF_DAY, number).toString();
        }
        if (declared == FieldType.Kind.TIMESTAMP
                || (number >= MIN_EPOCH_MILLIS && number < MAX_EPOCH_MILLIS)) {
            return Instant.ofEpochMilli(number).toString();
        }
        throw new RecordMappingException(
                "column '"
                        + column.name()
                        + "' is of type "
                        + column.type()
                        + ", and the unit of the number is not known; state it with the transform"
                        + " TimestampConverter (unix.precision, and target.type Timestamp, Date or"
                        + " Time)");
    }

    private String fromText(Column column, String text) throws RecordMappingException {
        try {
            return switch (column.kind()) {
                case DATE -> LocalDate.parse(withoutZone(text)).toString();
                case TIME ->
                        TIME.format(
                                fitting(
                                        column,
                                        LocalTime.parse(withoutZone(text))
                                                .atDate(LocalDate.EPOCH)));
                case LOCAL_TIMESTAMP -> WRITTEN.format(fitting(column, local(text)));
                default -> WRITTEN.format(fitting(column, utc(column, text))) + UTC;
            };
        } catch (DateTimeException e) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' is of type "
                            + column.type()
                            + ", which takes ISO 8601 such as "
                            + example(column));
        }
    }

    /** Removes the Z that Debezium appends to dates and times of day. */
    static String withoutZone(String text) {
        return text.endsWith("Z") ? text.substring(0, text.length() - 1) : text;
    }

    private static String example(Column column) {
        return switch (column.kind()) {
            case DATE -> "2026-12-31";
            case TIME -> "23:59:59.5";
            default -> "2026-12-31T23:59:59.5Z";
        };
    }

    private static TemporalAccessor parse(String text) {
        boolean blank = text.length() > DATE_LENGTH && text.charAt(DATE_LENGTH) == ' ';
        String iso =
                blank
                        ? text.substring(0, DATE_LENGTH) + 'T' + text.substring(DATE_LENGTH + 1)
                        : text;
        // parseBest would throw and catch an exception for each time without an offset.
        TemporalAccessor parsed = READ.parse(iso);
        return parsed.isSupported(ChronoField.OFFSET_SECONDS)
                ? OffsetDateTime.from(parsed)
                : LocalDateTime.from(parsed);
    }

    private LocalDateTime local(String text) {
        TemporalAccessor parsed = parse(text);
        return parsed instanceof OffsetDateTime moment
                ? moment.atZoneSameInstant(zone).toLocalDateTime()
                : LocalDateTime.from(parsed);
    }

    private LocalDateTime utc(Column column, String text) throws RecordMappingException {
        TemporalAccessor parsed = parse(text);
        if (parsed instanceof LocalDateTime local
                && !round
                && zone.getRules().getValidOffsets(local).size() != 1) {
            throw new RecordMappingException(
                    "the value for column '"
                            + column.name()
                            + "' is a time that is skipped or repeated when the clocks change in "
                            + zone
                            + "; append its offset");
        }
        OffsetDateTime moment =
                parsed instanceof OffsetDateTime given
                        ? given
                        : LocalDateTime.from(parsed).atZone(zone).toOffsetDateTime();
        return moment.withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime();
    }

    private LocalDateTime fitting(Column column, LocalDateTime moment)
            throws RecordMappingException {
        int unit = (int) Math.pow(10, NANO_DIGITS - column.digits());
        int over = moment.get(ChronoField.NANO_OF_SECOND) % unit;
        if (over == 0) {
            return moment;
        }
        if (!round) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' is of type "
                            + column.type()
                            + ", which takes "
                            + column.digits()
                            + " digits of a second's fraction; the value has more"
                            + Values.remedy());
        }
        return moment.minusNanos(over);
    }
}
