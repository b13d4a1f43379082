// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.connector.Settings;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Transforms that change a record's topic. */
final class TopicTransforms {
    private TopicTransforms() {}

    /** Returns a transform that rewrites a topic name that fully matches a regular expression. */
    static Transform byRegex(Settings settings) {
        Pattern regex = Pattern.compile(settings.text("regex"));
        String replacement = settings.text("replacement");
        return record -> {
            Matcher matcher = regex.matcher(record.topic());
            if (matcher.matches()) {
                record.topic(matcher.replaceFirst(replacement));
            }
            return true;
        };
    }

    /** Returns a transform that takes the topic name from a field. */
    static Transform byField(Side side, Settings settings) {
        String field = settings.text("field");
        boolean skip = settings.flag("skip.missing.or.null");
        return record -> {
            ObjectNode object = record.object(side);
            JsonNode topic = object == null ? null : object.get(field);
            if (topic != null && topic.isTextual() && !topic.textValue().isEmpty()) {
                record.topic(topic.textValue());
            } else if (!skip) {
                throw new IllegalArgumentException(
                        "the " + side.text() + " has no text in field " + field + " for the topic");
            }
            return true;
        };
    }

    /** Returns a transform that builds the topic name from the record's timestamp. */
    static Transform byTimestamp(Settings settings) {
        String format = settings.text("topic.format");
        DateTimeFormatter time =
                DateTimeFormatter.ofPattern(settings.text("timestamp.format"))
                        .withZone(ZoneOffset.UTC);
        return record -> {
            if (record.timestampMillis() < 0) {
                throw new IllegalArgumentException("the record has no timestamp for its topic");
            }
            String text = time.format(Instant.ofEpochMilli(record.timestampMillis()));
            record.topic(format.replace("${topic}", record.topic()).replace("${timestamp}", text));
            return true;
        };
    }
}
