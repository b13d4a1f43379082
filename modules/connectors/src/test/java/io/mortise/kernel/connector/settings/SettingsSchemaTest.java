// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;

import io.mortise.spi.connector.Setting;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

final class SettingsSchemaTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final List<Setting> KNOWN =
            List.of(
                    Setting.text("url", "where").need().in("Connection"),
                    Setting.text("password", "").hidden().in("Connection"),
                    Setting.text("mode", "").oneOf("insert", "upsert").orElse("upsert"),
                    Setting.list("keys", "").onlyIf("mode=UPSERT").need(),
                    Setting.flag("delete", "").onlyIf("mode=upsert").orElse("false"),
                    Setting.text("tombstone", "").onlyIf("delete=true"),
                    Setting.integer("pause.ms", "").between(1, 10).orElse("10"),
                    Setting.list("days", "").oneOf("Mon", "Tue").orElse("Mon, Tue"),
                    Setting.text("header.*", "of each request"));

    /** Right and wrong ones, as JSON. */
    private static final Map<String, List<String>> VALUES =
            Map.of(
                    "url", List.of("\"x\""),
                    "mode", List.of("\"insert\"", "\"upsert\"", "\"other\""),
                    "keys", List.of("[\"a\", \"b\"]"),
                    "delete", List.of("true", "false"),
                    "tombstone", List.of("\"x\""),
                    "pause.ms", List.of("0", "1", "10", "11"),
                    "days", List.of("[\"Mon\"]", "[\"Sun\"]"),
                    "header.a", List.of("\"x\""),
                    "headers", List.of("\"x\""));

    private static JsonNode schema() {
        return MAPPER.valueToTree(SettingsSchema.of("t", "d", KNOWN));
    }

    @Test
    void tellsFormsWhatTheyShow() {
        JsonNode properties = schema().path("properties");
        assertThat(properties.fieldNames())
                .toIterable()
                .containsExactly(
                        "url",
                        "password",
                        "mode",
                        "keys",
                        "delete",
                        "tombstone",
                        "pause.ms",
                        "days");
        assertThat(properties.path("url").toString())
                .isEqualTo(
                        "{\"type\":\"string\",\"description\":\"where\",\"x-group\":\"Connection\","
                                + "\"x-order\":0}");
        assertThat(properties.path("password").path("writeOnly").asBoolean()).isTrue();
        assertThat(properties.path("pause.ms").path("default").asInt()).isEqualTo(10);
        assertThat(properties.path("days").path("default").toString())
                .isEqualTo("[\"Mon\",\"Tue\"]");
        assertThat(properties.path("keys").path("x-depends-on").toString())
                .isEqualTo("{\"mode\":[\"upsert\"]}");
    }

    @Test
    void allowsWhatTheCheckAllows() {
        Schema schema =
                SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                        .getSchema(schema());
        var random = new Random(13);
        int allowed = 0;
        for (int i = 0; i < 5_000; i++) {
            ObjectNode json = MAPPER.createObjectNode();
            Map<String, String> given = new HashMap<>();
            for (String name : new ArrayList<>(VALUES.keySet())) {
                List<String> values = VALUES.get(name);
                if (random.nextInt(name.equals("url") ? 9 : 3) > (name.equals("url") ? 0 : 1)) {
                    JsonNode value = read(values.get(random.nextInt(values.size())));
                    json.set(name, value);
                    given.put(name, text(value));
                }
            }
            boolean right = SettingsCheck.check(KNOWN, given, Set.of()).faults().isEmpty();
            assertThat(schema.validate(json).isEmpty()).as("%s", json).isEqualTo(right);
            allowed += right ? 1 : 0;
        }
        assertThat(allowed).isBetween(100, 4_900);
    }

    private static JsonNode read(String json) {
        try {
            return MAPPER.readTree(json);
        } catch (com.fasterxml.jackson.core.JsonProcessingException wrong) {
            throw new IllegalArgumentException(wrong);
        }
    }

    private static String text(JsonNode value) {
        List<String> items = new ArrayList<>();
        value.forEach(item -> items.add(item.asText()));
        return value.isArray() ? String.join(",", items) : value.asText();
    }
}
