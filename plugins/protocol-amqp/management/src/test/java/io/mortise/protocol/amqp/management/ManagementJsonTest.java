// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.FieldTable;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

class ManagementJsonTest {
    private static @Nullable Object read(String text) {
        return ManagementJson.read(text.getBytes(UTF_8));
    }

    private static String write(@Nullable Object value) {
        return new String(ManagementJson.write(value), UTF_8);
    }

    @Test
    void everyValueComesBack() {
        Map<String, @Nullable Object> object =
                ManagementJson.object(
                        "b", Arrays.asList(1L, -0.5, true, null, "ä\"\\\n€"),
                        "a", ManagementJson.object("", Long.MIN_VALUE),
                        "empty", List.of());
        String text = write(object);
        assertThat(text).startsWith("{\"b\":[1,-0.5,true,null,\"ä\\\"\\\\\\n€\"],\"a\":{\"\":-92");
        assertThat(read(text)).isEqualTo(object);
        assertThat(read(" null ")).isNull();
        assertThat(read(write("🐇"))).isEqualTo("🐇");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "{\"a\":1",
                "{a:1}",
                "[1,]",
                "1 2",
                "{} {}",
                "{}x",
                "nul",
                "99999999999999999999"
            })
    void whatIsNoneIsABadRequest(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.status()).isEqualTo(400))
                .hasMessageContaining("not_json");
    }

    @Test
    void whatIsNestedTooDeepIsABadRequest() {
        assertThatThrownBy(() -> read("[".repeat(100_000))).isInstanceOf(ApiException.class);
    }

    @Test
    void binaryArgumentsAreShownAsTextOrBase64() {
        assertThat(
                        Tables.json(
                                FieldTable.of(
                                        Map.of("a", new byte[] {'o', 'k'}, "b", new byte[] {-1}))))
                .containsEntry("a", "ok")
                .containsEntry("b", "Not UTF-8, base64 is: /w==");
    }

    @Test
    void argumentsAreShownAsTheyWereDeclared() {
        Map<String, @Nullable Object> arguments = new LinkedHashMap<>();
        arguments.put("text", "a");
        arguments.put("number", 5);
        arguments.put("half", 0.5);
        arguments.put("flag", true);
        arguments.put("at", Instant.ofEpochSecond(7));
        arguments.put("list", List.of("a", Map.of("b", 1)));
        arguments.put("nothing", null);
        assertThat(write(Tables.json(FieldTable.of(arguments))))
                .isEqualTo(
                        "{\"text\":\"a\",\"number\":5,\"half\":0.5,\"flag\":true,\"at\":7,"
                                + "\"list\":[\"a\",{\"b\":1}],\"nothing\":null}");
        FieldTable again = Tables.of(Tables.json(FieldTable.of(Map.of("x-max-length", 5))));
        assertThat(again).isEqualTo(FieldTable.of(Map.of("x-max-length", 5L)));
    }
}
