// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.spi.connector.SinkRecord;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds object names from a pattern, which must yield a unique name for each record. */
final class ObjectName {
    static final String DEFAULT = "${topic}/${partition}/${offset}";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");
    private static final List<String> NEEDED = List.of("topic", "partition", "offset");
    private static final Set<String> KNOWN =
            Set.of("topic", "partition", "offset", "yyyy", "MM", "dd", "HH");

    private ObjectName() {}

    /** Returns the error message for an invalid pattern, or an empty string if it is valid. */
    static String fault(String pattern) {
        Matcher matcher = PLACEHOLDER.matcher(pattern);
        while (matcher.find()) {
            if (!KNOWN.contains(matcher.group(1))) {
                return matcher.group() + " is not a known placeholder";
            }
        }
        for (String needed : NEEDED) {
            if (!pattern.contains("${" + needed + "}")) {
                return "must contain ${" + needed + "}, or objects would have the same name";
            }
        }
        return pattern.startsWith("/") ? "must not begin with /" : "";
    }

    /** Returns the name of the object that begins with the given record. */
    static String of(String pattern, SinkRecord first, String ending) {
        ZonedDateTime time =
                Instant.ofEpochMilli(Math.max(0, first.timestampMillis())).atZone(ZoneOffset.UTC);
        return PLACEHOLDER
                        .matcher(pattern)
                        .replaceAll(
                                found ->
                                        Matcher.quoteReplacement(
                                                value(found.group(1), first, time)))
                + ending;
    }

    private static String value(String placeholder, SinkRecord first, ZonedDateTime time) {
        return switch (placeholder) {
            case "topic" -> first.topic();
            case "partition" -> Integer.toString(first.partition());
            case "offset" -> String.format(Locale.ROOT, "%020d", first.offset());
            case "yyyy" -> String.format(Locale.ROOT, "%04d", time.getYear());
            case "MM" -> String.format(Locale.ROOT, "%02d", time.getMonthValue());
            case "dd" -> String.format(Locale.ROOT, "%02d", time.getDayOfMonth());
            default -> String.format(Locale.ROOT, "%02d", time.getHour());
        };
    }
}
