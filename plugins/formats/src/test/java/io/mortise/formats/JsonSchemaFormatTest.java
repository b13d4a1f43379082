// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import static io.mortise.formats.FormatTesting.converter;
import static io.mortise.formats.FormatTesting.fromJson;
import static io.mortise.formats.FormatTesting.toJson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.RecordFormat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class JsonSchemaFormatTest {
    private static final String SCHEMA =
            """
            {"type": "object", "required": ["id"], "properties": {
              "id": {"type": "integer", "minimum": 1}, "to": {"$ref": "#/$defs/place"}},
             "$defs": {"place": {"type": "string", "maxLength": 3}}}\
            """;

    private final RecordFormat.Converter converter =
            converter("json-schema", Map.of("schema", SCHEMA));

    @Test
    void allowsWhatTheSchemaAllows() {
        String json = "{ \"id\": 1.0, \"to\": \"abc\" }";
        assertThat(toJson(converter, json.getBytes(UTF_8))).isEqualTo(json);
        assertThat(fromJson(converter, json)).asString(UTF_8).isEqualTo(json);
        assertThatThrownBy(() -> fromJson(converter, "{\"id\":0,\"to\":\"abcd\"}"))
                .hasMessageContaining("/id: must have a minimum")
                .hasMessageContaining("/to");
        assertThatThrownBy(() -> fromJson(converter, "{}")).hasMessageContaining("id");
        assertThatThrownBy(() -> fromJson(converter, "{")).hasMessageContaining("not valid JSON");
    }

    /** Its own draft is known without asking anybody. */
    @Test
    void knowsEarlierDrafts() {
        String old =
                "{\"$schema\": \"http://json-schema.org/draft-07/schema#\","
                        + " \"items\": [{\"type\": \"string\"}]}";
        RecordFormat.Converter of7 = converter("json-schema", Map.of("schema", old));
        assertThat(fromJson(of7, "[\"a\", 1]")).isNotEmpty();
        assertThatThrownBy(() -> fromJson(of7, "[1]")).hasMessageContaining("/0");
    }

    @Test
    void fetchesNothing() {
        assertThatThrownBy(
                        () ->
                                converter(
                                        "json-schema",
                                        Map.of("schema", "{\"$ref\": \"urn:example:elsewhere\"}")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("urn:example:elsewhere");
    }

    @Test
    void anEmptyValueIsNotJson() {
        RecordFormat.Converter permissive = converter("json-schema", Map.of("schema", "{}"));
        for (String empty : List.of("", " \n")) {
            assertThatThrownBy(() -> fromJson(permissive, empty))
                    .hasMessageContaining("it is empty");
            assertThatThrownBy(() -> toJson(permissive, empty.getBytes(UTF_8)))
                    .hasMessageContaining("it is empty");
        }
    }
}
