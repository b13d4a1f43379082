// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class TransformsTest {
    private final List<SettingFault> faults = new ArrayList<>();

    /** Names and values in turn; names of settings below {@code transforms.} and the like. */
    private Transforms transforms(String... settings) {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return Transforms.of(new Settings(all), faults);
    }

    private static TransformedRecord record(@Nullable String value, Header... headers) {
        return new TransformedRecord(
                "factory",
                0,
                5,
                1_760_000_000_000L,
                "line1/temp".getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8),
                List.of(headers));
    }

    private static String value(TransformedRecord record) {
        byte[] value = record.value();
        return value == null ? "none" : new String(value, UTF_8);
    }

    private void assertFault(String setting, String message) {
        assertThat(faults)
                .anySatisfy(
                        fault -> {
                            assertThat(fault.setting()).isEqualTo(setting);
                            assertThat(fault.message()).contains(message);
                        });
    }

    /** A topic of pictures can be routed. */
    @Test
    void doesNotReadWhatNobodyLooksAt() {
        Transforms transforms =
                transforms(
                        "transforms", "route",
                        "transforms.route.type", "RegexRouter",
                        "transforms.route.regex", "(.*)",
                        "transforms.route.replacement", "all-$1");
        byte[] picture = {(byte) 0x89, 'P', 'N', 'G'};
        var record = new TransformedRecord("a", 0, 0, 0, null, picture, List.of());
        assertThat(transforms.apply(record)).isTrue();
        assertThat(record.topic()).isEqualTo("all-a");
        assertThat(record.value()).isSameAs(picture);
    }

    @Test
    void namesWhatIsNoJson() {
        Transforms transforms = transforms("transforms", "f", "transforms.f.type", "Flatten");
        assertThatThrownBy(() -> transforms.apply(record("{\"a\":")))
                .hasMessageContaining("is not valid JSON");
        assertThatThrownBy(() -> transforms.apply(record("{} x")))
                .hasMessageContaining("not valid JSON");
    }

    @Test
    void keepsAllDigits() {
        Transforms transforms =
                transforms(
                        "transforms", "a,b",
                        "transforms.a.type", "ReplaceField$Value",
                        "transforms.a.renames", "x:y",
                        "transforms.b.type", "InsertField",
                        "transforms.b.topic.field", "topic");
        var record = record("{\"x\":1.10,\"big\":12345678901234567890.123456789012345678901}");
        transforms.apply(record);
        assertThat(value(record))
                .isEqualTo(
                        "{\"y\":1.10,\"big\":12345678901234567890.123456789012345678901,"
                                + "\"topic\":\"factory\"}");
    }

    @Test
    void dropsWhatAPredicateHoldsFor() {
        Transforms transforms =
                transforms(
                        "transforms", "hot",
                        "transforms.hot.type", "org.apache.kafka.connect.transforms.Filter",
                        "transforms.hot.predicate", "error",
                        "transforms.hot.negate", "true",
                        "predicates", "error",
                        "predicates.error.type", "FieldMatches",
                        "predicates.error.field", "state.level",
                        "predicates.error.pattern", "error|5\\d\\d");
        assertThat(faults).isEmpty();
        assertThat(transforms.apply(record("{\"state\":{\"level\":\"error\"}}"))).isTrue();
        assertThat(transforms.apply(record("{\"state\":{\"level\":503}}"))).isTrue();
        assertThat(transforms.apply(record("{\"state\":{\"level\":\"errors\"}}"))).isFalse();
        assertThat(transforms.apply(record("{\"state\":7}"))).isFalse();
        assertThat(transforms.apply(record(null))).isFalse();
    }

    @Test
    void knowsKafkasPredicates() {
        Transforms transforms =
                transforms(
                        "transforms", "a,b,c",
                        "transforms.a.type", "Filter",
                        "transforms.a.predicate", "gone",
                        "transforms.b.type", "HoistField$Value",
                        "transforms.b.field", "b",
                        "transforms.b.predicate", "marked",
                        "transforms.c.type", "HoistField$Value",
                        "transforms.c.field", "c",
                        "transforms.c.predicate", "fac",
                        "predicates", "gone,marked,fac",
                        "predicates.gone.type",
                                "org.apache.kafka.connect.transforms.predicates.RecordIsTombstone",
                        "predicates.marked.type", "HasHeaderKey",
                        "predicates.marked.name", "mark",
                        "predicates.fac.type", "TopicNameMatches",
                        "predicates.fac.pattern", "fac.*");
        assertThat(faults).isEmpty();
        assertThat(transforms.apply(record(null))).isFalse();
        var plain = record("1");
        transforms.apply(plain);
        assertThat(value(plain)).isEqualTo("{\"c\":1}");
        var marked = record("1", new Header("mark", new byte[0]));
        transforms.apply(marked);
        assertThat(value(marked)).isEqualTo("{\"c\":{\"b\":1}}");
    }

    @Test
    void headersBecomeFields() {
        Transforms transforms =
                transforms(
                        "transforms", "h",
                        "transforms.h.type", "HeaderToValue",
                        "transforms.h.headers", "device,count",
                        "transforms.h.fields", "from,n",
                        "transforms.h.operation", "move");
        var record =
                record(
                        "{}",
                        new Header("device", "d 1".getBytes(UTF_8)),
                        new Header("count", "12".getBytes(UTF_8)),
                        new Header("other", "x".getBytes(UTF_8)));
        transforms.apply(record);
        assertThat(value(record)).isEqualTo("{\"from\":\"d 1\",\"n\":12}");
        assertThat(record.headers()).extracting(Header::name).containsExactly("other");
    }

    @Test
    void aFieldNamesTheTopic() {
        Transforms transforms =
                transforms(
                        "transforms", "t",
                        "transforms.t.type", "ExtractTopic$Value",
                        "transforms.t.field", "to");
        var record = record("{\"to\":\"orders\"}");
        transforms.apply(record);
        assertThat(record.topic()).isEqualTo("orders");
        assertThatThrownBy(() -> transforms.apply(record("{}"))).hasMessageContaining("field to");
    }

    /** A key of MQTT levels is text, and stays so. */
    @Test
    void keysMayBeText() {
        Transforms transforms =
                transforms(
                        "transforms", "a,b",
                        "transforms.a.type", "HoistField$Key",
                        "transforms.a.field", "k",
                        "transforms.b.type", "ExtractField$Key",
                        "transforms.b.field", "k");
        var record = record("{}");
        transforms.apply(record);
        assertThat(record.key()).asString(UTF_8).isEqualTo("line1/temp");
    }

    @Test
    void namesWhatIsWrong() {
        transforms(
                "transforms", "a,b,c,d,e",
                "transforms.a.type", "InsertFeld",
                "transforms.b.type", "Cast$Value",
                "transforms.b.spec", "x:int",
                "transforms.c.type", "HoistField",
                "transforms.c.feld", "x",
                "transforms.d.type", "Filter",
                "transforms.e.type", "RegexRouter$Key",
                "transforms.f.type", "Filter");
        assertFault("transforms.a.type", "'InsertFeld'; valid values are InsertField");
        assertFault("transforms.b.type", "valid values are int8");
        assertFault("transforms.c.feld", "did you mean 'field'");
        assertFault("transforms.d.predicate", "is required");
        assertFault("transforms.e.type", "RegexRouter$Key");
        assertFault("transforms.f.type", "belongs to no entry");
    }

    @Test
    void refusesToCastNumbersOfMillionsOfDigits() {
        Transforms transforms =
                transforms(
                        "transforms",
                        "c",
                        "transforms.c.type",
                        "Cast$Value",
                        "transforms.c.spec",
                        "n:int32");
        for (String number :
                List.of("1e300000000", "1e-300000000", '"' + "1".repeat(5_000_000) + '"')) {
            assertThatThrownBy(() -> transforms.apply(record("{\"n\":" + number + "}")))
                    .hasMessageContaining("at most 1000 digits");
        }
    }
}
