// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** What tools send for RabbitMQ is not always of the type that its documentation says. */
class FieldsTest {
    private static Fields fields(String json) {
        return Fields.of(ManagementJson.read(json.getBytes(UTF_8)));
    }

    private static void refused(String reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ApiException.class, it -> assertThat(it.status()).isEqualTo(400))
                .hasMessageContaining(reason);
    }

    @Test
    void textsMayBeNumbersButNoLists() {
        Fields fields = fields("{\"a\":\"x\",\"b\":5,\"c\":null,\"d\":[],\"e\":{}}");
        assertThat(fields.text("a")).isEqualTo("x");
        assertThat(fields.text("b")).isEqualTo("5");
        assertThat(fields.optional("c")).isNull();
        refused("[{key_missing,c}]", () -> fields.text("c"));
        refused("[{key_missing,z}]", () -> fields.text("z"));
        refused("'d' should be a string", () -> fields.text("d"));
        refused("'e' should be a string", () -> fields.optional("e"));
    }

    @Test
    void flagsMayBeTexts() {
        Fields fields = fields("{\"a\":true,\"b\":\"true\",\"c\":\"false\",\"d\":\"\",\"e\":1}");
        assertThat(fields.flag("a", false)).isTrue();
        assertThat(fields.flag("b", false)).isTrue();
        assertThat(fields.flag("c", true)).isFalse();
        assertThat(fields.flag("d", true)).isTrue();
        assertThat(fields.flag("d", false)).isFalse();
        assertThat(fields.flag("z", true)).isTrue();
        refused("'e' must be true or false", () -> fields.flag("e", true));
    }

    @Test
    void numbersAreWhole() {
        Fields fields =
                fields(
                        "{\"a\":-7,\"b\":\"12\",\"c\":1.5,\"d\":\"\",\"e\":\"9999999999999999999\"}");
        assertThat(fields.number("a", 0)).isEqualTo(-7);
        assertThat(fields.number("b", 0)).isEqualTo(12);
        assertThat(fields.number("z", 3)).isEqualTo(3);
        for (String name : List.of("c", "d", "e")) {
            refused("'" + name + "' must be an integer", () -> fields.number(name, 0));
        }
    }

    @Test
    void wordsAreAListOrHaveCommas() {
        Fields fields = fields("{\"a\":\"x, y,,\",\"b\":[\"x\",\" y \",\"\"],\"c\":\"\"}");
        assertThat(fields.words("a")).containsExactly("x", "y");
        assertThat(fields.words("b")).containsExactly("x", "y");
        assertThat(fields.words("c")).isEmpty();
        assertThat(fields.words("z")).isNull();
    }

    /** PHP's and Lua's libraries write an empty object as a list. */
    @Test
    void anEmptyObjectMayBeAnEmptyListOrText() {
        Fields fields = fields("{\"a\":{\"k\":1},\"b\":[],\"c\":\"\",\"d\":[1],\"e\":[{\"k\":2}]}");
        assertThat(fields.object("a")).isEqualTo(Map.of("k", 1L));
        assertThat(fields.object("b")).isEmpty();
        assertThat(fields.object("c")).isEmpty();
        assertThat(fields.object("z")).isEmpty();
        refused("not_json", () -> fields.object("d"));
        assertThat(fields.objects("e")).containsExactly(new Fields(Map.of("k", 2L)));
        assertThat(fields.objects("z")).isEmpty();
        refused("'a' must be a list", () -> fields.objects("a"));
        refused("not_json", () -> fields.objects("d"));
        refused("not_json", () -> fields("[]"));
    }
}
