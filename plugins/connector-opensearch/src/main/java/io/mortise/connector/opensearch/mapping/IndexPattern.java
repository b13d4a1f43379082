// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.mapping;

import io.mortise.spi.connector.SinkRecord;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A pattern for index names, with placeholders for the record's topic and date. */
final class IndexPattern {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}:]*)(:([^}]*))?}");
    private static final String DAY = "yyyy.MM.dd";

    private final List<Function<SinkRecord, String>> parts = new ArrayList<>();

    /**
     * Parses a pattern.
     *
     * @throws IllegalArgumentException if a placeholder is unknown or a date format is invalid
     */
    IndexPattern(String text) {
        Matcher reference = REFERENCE.matcher(text);
        int end = 0;
        while (reference.find()) {
            literal(text.substring(end, reference.start()));
            end = reference.end();
            switch (reference.group(1)) {
                case "topic" -> parts.add(SinkRecord::origin);
                case "date" -> date(reference.group(3) == null ? DAY : reference.group(3));
                default ->
                        throw new IllegalArgumentException(
                                "supports ${topic}, ${date} and ${date:yyyy-MM}, not "
                                        + reference.group());
            }
        }
        literal(text.substring(end));
    }

    private void literal(String text) {
        parts.add(record -> text);
    }

    private void date(String pattern) {
        DateTimeFormatter format =
                DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
        parts.add(record -> format.format(Instant.ofEpochMilli(record.timestampMillis())));
    }

    String of(SinkRecord record) {
        var name = new StringBuilder();
        parts.forEach(part -> name.append(part.apply(record)));
        return name.toString().toLowerCase(Locale.ROOT);
    }
}
