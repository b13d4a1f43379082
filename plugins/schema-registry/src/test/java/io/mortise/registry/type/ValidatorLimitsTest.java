// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.schemas.RegisteredSchema;

import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** No schema or value makes a check run without end. The clock stands still. */
class ValidatorLimitsTest {
    private static final int LEVELS = 60;

    private static void validate(SchemaType type, String schema, String value) {
        type.parse(new RegisteredSchema(schema.replace('\'', '"'), Map.of()))
                .reader(() -> 0)
                .check(ByteBuffer.wrap(value.replace('\'', '"').getBytes(UTF_8)), _ -> {});
    }

    private static AbstractThrowableAssert<?, ?> refusal(String schema, String value) {
        return assertThatThrownBy(() -> validate(SchemaType.JSON, schema, value))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void patternsDoNotBacktrack() {
        refusal("{'pattern': '^(a+)+$'}", "'" + "a".repeat(10_000) + "b'")
                .hasMessageContaining("does not match");
        refusal("{'pattern': '((a{1000}){1000}){1000}'}", "'a'").hasMessageContaining("elements");
        refusal("{'pattern': '^(?=a)'}", "'a'").hasMessageContaining("lookaround");
        validate(SchemaType.JSON, "{'pattern': '^[\\\\u00e0-\\\\u00ff]\\\\d{2}$'}", "'é12'");
    }

    @Test
    @Timeout(value = 30, threadMode = SEPARATE_THREAD)
    void aLongLiteralPatternIsCompiledQuickly() {
        refusal("{'pattern': '" + "a".repeat(900_000) + "'}", "'a'")
                .hasMessageContaining("elements");
        refusal("{'pattern': '*'}", "'a'").hasMessageContaining("not a valid JSON Schema");
    }

    @Test
    void oneMatchEndsAtTheDeadline() {
        var seconds = new AtomicLong();
        ValueReader reader =
                SchemaType.JSON
                        .parse(new RegisteredSchema("{\"pattern\": \"(a?){20}b\"}", Map.of()))
                        .reader(() -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()));
        var value = ByteBuffer.wrap(("\"" + "a".repeat(100_000) + "b\"").getBytes(UTF_8));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> reader.check(value, _ -> {}))
                .withMessageContaining("takes too long");
    }

    @Test
    void aPauseOfTheProcessRefusesNoValue() {
        var readings = new AtomicLong();
        ValueReader reader =
                SchemaType.JSON
                        .parse(new RegisteredSchema("{\"items\": {\"minimum\": 0}}", Map.of()))
                        .reader(
                                () ->
                                        TimeUnit.MINUTES.toNanos(
                                                readings.incrementAndGet() < 3 ? 0 : 1));

        reader.check(ByteBuffer.wrap(("[" + "1,".repeat(1_000) + "1]").getBytes(UTF_8)), _ -> {});

        assertThat(readings).hasValueGreaterThan(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"style", "utc-millisec"})
    @Timeout(value = 30, threadMode = SEPARATE_THREAD)
    void formatsThatBacktrackAreIgnored(String format) {
        for (String part : List.of(" ", "1")) {
            validate(
                    SchemaType.JSON,
                    "{'format': '" + format + "'}",
                    "'" + part.repeat(1_000_000) + "!'");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://json-schema.org/draft-07/schema#",
                "https://json-schema.org/draft/2020-12/schema"
            })
    void uniqueItemsComparesTheValuesOfArrays(String draft) {
        String schema = "{'$schema': '" + draft + "', 'uniqueItems': true}";
        validate(SchemaType.JSON, schema, "{'a': 1, 'b': 1}");
        validate(
                SchemaType.JSON,
                schema,
                "[1, '1', [1], [1, 1], [11], {'1': 1}, true, 'true', null, 10, 1.5]");
        for (String value :
                List.of(
                        "[1, 1.0]",
                        "[100, 1e2]",
                        "[0, -0.0]",
                        "[{'a': 1, 'b': [2]}, {'b': [2.0], 'a': 1}]")) {
            refusal(schema, value).hasMessageContaining("unique items");
        }
    }

    @Test
    @Timeout(value = 30, threadMode = SEPARATE_THREAD)
    void uniqueItemsWithEqualHashCodesAreComparedQuickly() {
        String items =
                IntStream.range(1 << 16, 1 << 17)
                        .mapToObj(
                                i ->
                                        Integer.toBinaryString(i)
                                                .replace("0", "Aa")
                                                .replace("1", "BB"))
                        .collect(Collectors.joining("', '", "['", "']"));
        validate(SchemaType.JSON, "{'uniqueItems': true}", items);
    }

    @Test
    void longPointersAndTemplatesAreValid() {
        String part = "a".repeat(100_000);
        validate(SchemaType.JSON, "{'format': 'json-pointer'}", "'/#~0/" + part + "'");
        validate(SchemaType.JSON, "{'format': 'relative-json-pointer'}", "'1/" + part + "'");
        validate(SchemaType.JSON, "{'format': 'uri-template'}", "'%20" + part + "{?a.b:3,c*}'");
        refusal("{'format': 'json-pointer'}", "'/~2'");
        refusal("{'format': 'relative-json-pointer'}", "'01/a'");
        refusal("{'format': 'uri-template'}", "'/{a'");
    }

    @Test
    void anUnknownAvroTypeIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> validate(SchemaType.AVRO, "'strng'", ""))
                .withMessageContaining("strng");
    }

    @Test
    void anAvroBooleanIsZeroOrOne() {
        validate(SchemaType.AVRO, "'boolean'", "\1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> validate(SchemaType.AVRO, "'boolean'", "\2"))
                .withMessageContaining("neither 0 nor 1");
    }

    @Test
    void referencesDoNotMultiplyTheWork() {
        String levels =
                IntStream.range(0, LEVELS)
                        .mapToObj(
                                i ->
                                        "'d%d': {'allOf': [{'$ref': '#/definitions/d%d'}, {'$ref': '#/definitions/d%<d'}]}, "
                                                .formatted(i, i + 1))
                        .collect(Collectors.joining());

        refusal(
                        "{'$ref': '#/definitions/d0', 'definitions': {"
                                + levels
                                + "'d"
                                + LEVELS
                                + "': {}}}",
                        "1")
                .hasMessageContaining("takes too long");
    }

    @Test
    void aLargeValueHasStepsInProportion() {
        validate(
                SchemaType.JSON,
                "{'items': {'type': 'integer', 'minimum': 0, 'maximum': 9}}",
                "[" + "1,".repeat(500_000) + "1]");
    }

    @Test
    void hugeExponentsAreRefused() {
        refusal("{'multipleOf': 3}", "1e999999999").hasMessageContaining("digits");
    }

    @Test
    void avroRecordsWithoutBytesAreLimited() {
        String schema = "{'type': 'record', 'name': 'R0', 'fields': []}";
        for (int i = 1; i < 40; i++) {
            schema =
                    "{'type': 'record', 'name': 'R%d', 'fields': [{'name': 'a', 'type': %s}, {'name': 'b', 'type': 'R%d'}]}"
                            .formatted(i, schema, i - 1);
        }
        String doubling = schema;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> validate(SchemaType.AVRO, doubling, ""))
                .withMessageContaining("too many values");
    }
}
