// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Conditions under which a transform is applied. */
final class Predicates {
    private static final Setting FIELD =
            Setting.text("field", "field of the value, with dots into fields of fields").need();

    private Predicates() {}

    static Map<String, TransformType<Predicate<TransformedRecord>>> types() {
        Map<String, TransformType<Predicate<TransformedRecord>>> types = new LinkedHashMap<>();
        types.put(
                "TopicNameMatches",
                new TransformType<>(
                        false,
                        List.of(Setting.text("pattern", "for the whole name").need()),
                        (side, settings) -> {
                            Pattern pattern = Pattern.compile(settings.text("pattern"));
                            return record -> pattern.matcher(record.topic()).matches();
                        }));
        types.put(
                "HasHeaderKey",
                new TransformType<>(
                        false,
                        List.of(Setting.text("name", "of the header").need()),
                        (side, settings) -> {
                            String name = settings.text("name");
                            return record ->
                                    record.headers().stream()
                                            .anyMatch(it -> it.name().equals(name));
                        }));
        types.put(
                "RecordIsTombstone",
                new TransformType<>(
                        false, List.of(), (side, settings) -> TransformedRecord::isTombstone));
        types.put(
                "FieldMatches",
                new TransformType<>(
                        false,
                        List.of(FIELD, Setting.text("pattern", "for the whole text of it").need()),
                        (side, settings) -> fieldMatches(settings)));
        return types;
    }

    private static Predicate<TransformedRecord> fieldMatches(Settings settings) {
        List<String> path = FieldPath.parse(settings.text("field"));
        Pattern pattern = Pattern.compile(settings.text("pattern"));
        return record -> {
            JsonNode value = record.get(Side.VALUE);
            @Nullable JsonNode found = value == null ? null : FieldPath.find(value, path);
            return found != null
                    && !found.isNull()
                    && pattern.matcher(found.isValueNode() ? found.asText() : found.toString())
                            .matches();
        };
    }
}
