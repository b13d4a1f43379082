// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The available transforms, under the names that Apache Kafka Connect uses. */
final class TransformTypes {
    static final Map<String, TransformType<Transform>> ALL = new LinkedHashMap<>();

    private static final Setting OPERATION =
            Setting.text("operation", "whether the original stays").oneOf("copy", "move").need();
    private static final Setting FIELD = Setting.text("field", "its name");

    static {
        sided(
                "InsertField",
                FieldTransforms::insert,
                Setting.text("topic.field", "field for the name of the topic"),
                Setting.text("partition.field", "field for the number of the partition"),
                Setting.text("offset.field", "field for the offset; of sinks only"),
                Setting.text("timestamp.field", "field for the time, in ms since 1970"),
                Setting.text("static.field", "field for static.value"),
                Setting.text("static.value", "text that is always the same"));
        sided(
                "ReplaceField",
                FieldTransforms::replace,
                Setting.list("include", "fields that stay; all if empty"),
                Setting.list("exclude", "fields that go"),
                Setting.list("renames", "old and new names, as a:b,c:d"));
        sided(
                "MaskField",
                FieldTransforms::mask,
                Setting.list("fields", "what nobody is to read").need(),
                Setting.text(
                        "replacement", "what texts and numbers become; nothing or 0 if empty"));
        sided(
                "Cast",
                CastTransform::new,
                Setting.list("spec", "fields and types, as a:int64,b:string; a type alone for all")
                        .need());
        sided(
                "Flatten",
                FieldTransforms::flatten,
                Setting.text("delimiter", "between the parts of a name").orElse("."));
        sided(
                "ExtractField",
                FieldTransforms::extract,
                FIELD.need(),
                Setting.text("field.syntax.version", "V2: dots lead into fields of fields")
                        .oneOf("V1", "V2")
                        .orElse("V1"));
        sided("HoistField", FieldTransforms::hoist, FIELD.need());
        sided(
                "TimestampConverter",
                TimestampTransform::new,
                FIELD.orElse(""),
                Setting.text("target.type", "what a time becomes")
                        .oneOf("string", "unix", "Date", "Time", "Timestamp")
                        .need(),
                Setting.text(
                                "format",
                                "the pattern of times that are text, as for Java's"
                                        + " SimpleDateFormat")
                        .orElse(""),
                Setting.text("unix.precision", "of times that are numbers")
                        .oneOf("seconds", "milliseconds", "microseconds", "nanoseconds")
                        .orElse("milliseconds"));
        sided(
                "HeaderFrom",
                HeaderTransforms::fromFields,
                Setting.list("fields", "fields that become headers").need(),
                Setting.list("headers", "their names, as many").need(),
                OPERATION);
        sided(
                "ExtractTopic",
                TopicTransforms::byField,
                FIELD.need(),
                Setting.flag("skip.missing.or.null", "keeps the topic if there is no such field")
                        .orElse("false"));
        plain(
                "ValueToKey",
                FieldTransforms::valueToKey,
                Setting.list("fields", "fields of the value that make the key").need());
        plain(
                "HeaderToValue",
                HeaderTransforms::toFields,
                Setting.list("headers", "headers that become fields").need(),
                Setting.list("fields", "their names, as many").need(),
                OPERATION);
        plain(
                "InsertHeader",
                HeaderTransforms::insert,
                Setting.text("header", "its name").need(),
                Setting.text("value.literal", "its value").need());
        plain(
                "DropHeaders",
                HeaderTransforms::drop,
                Setting.list("headers", "names of those that go").need());
        plain(
                "RegexRouter",
                TopicTransforms::byRegex,
                Setting.text("regex", "for the whole name of the topic").need(),
                Setting.text("replacement", "new name, with $1 for the first group").need());
        plain(
                "TimestampRouter",
                TopicTransforms::byTimestamp,
                Setting.text("topic.format", "new name, with ${topic} and ${timestamp}")
                        .orElse("${topic}-${timestamp}"),
                Setting.text(
                                "timestamp.format",
                                "the pattern for the record's time in UTC, as for Java's"
                                        + " DateTimeFormatter")
                        .orElse("yyyyMMdd"));
        plain(
                MqttFields.TYPE,
                MqttFields::new,
                Setting.list("fields", "fields and their sources, as line:level.2,retained:retain")
                        .need());
        plain("Filter", settings -> record -> false);
    }

    private TransformTypes() {}

    private static void sided(
            String name, TransformType.Making<Transform> making, Setting... settings) {
        ALL.put(name, new TransformType<>(true, List.of(settings), making));
    }

    private static void plain(
            String name, Function<Settings, Transform> making, Setting... settings) {
        ALL.put(
                name,
                new TransformType<>(
                        false, List.of(settings), (side, given) -> making.apply(given)));
    }
}
