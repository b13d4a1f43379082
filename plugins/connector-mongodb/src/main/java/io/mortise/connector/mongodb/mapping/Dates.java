// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import io.mortise.mapping.RecordMappingException;

import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;

/** Converts ISO 8601 text and epoch milliseconds to BSON dates. */
final class Dates {
    private Dates() {}

    /** Converts the field at a path to a date, if the field exists. */
    static void convert(BsonDocument document, String path) throws RecordMappingException {
        int dot = path.indexOf('.');
        if (dot > 0 && !document.containsKey(path)) {
            if (document.get(path.substring(0, dot)) instanceof BsonDocument inner) {
                convert(inner, path.substring(dot + 1));
            }
            return;
        }
        BsonValue value = document.get(path);
        if (value instanceof BsonString text) {
            document.put(path, new BsonDateTime(millis(path, text.getValue())));
        } else if (value instanceof BsonInt64 || value instanceof BsonInt32) {
            document.put(path, new BsonDateTime(value.asNumber().longValue()));
        } else if (value != null && !value.isNull() && !value.isDateTime()) {
            throw new RecordMappingException(
                    "field '" + path + "' must be a date but is of type " + value.getBsonType());
        }
    }

    /** Parses a date, in UTC by default, and truncates it to MongoDB's millisecond precision. */
    private static long millis(String path, String text) throws RecordMappingException {
        try {
            return parse(text.strip()).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new RecordMappingException(
                    "field '" + path + "' must be a date such as 2026-12-23T10:00:00Z");
        }
    }

    /** Parses an ISO 8601 date with an optional time and zone. The default zone is UTC. */
    static Instant parse(String text) {
        if (text.indexOf(':') < 0) {
            return LocalDate.parse(withoutZone(text)).atStartOfDay(ZoneOffset.UTC).toInstant();
        }
        TemporalAccessor read = DateTimeFormatter.ISO_DATE_TIME.parse(text.replace(' ', 'T'));
        return read.isSupported(ChronoField.INSTANT_SECONDS)
                ? Instant.from(read)
                : LocalDateTime.from(read).toInstant(ZoneOffset.UTC);
    }

    /** Change capture appends a Z to dates and times that have no zone. */
    static String withoutZone(String text) {
        return text.endsWith("Z") ? text.substring(0, text.length() - 1) : text;
    }
}
