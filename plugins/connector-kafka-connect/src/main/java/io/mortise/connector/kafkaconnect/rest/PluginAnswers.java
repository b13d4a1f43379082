// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.kafkaconnect.rest.BrokerRequests.RefusedRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Handles the requests below {@code /connector-plugins}. */
final class PluginAnswers {
    private static final String PLUGINS = "connector-plugins";
    private static final String TYPE = "type";

    private PluginAnswers() {}

    private static List<JsonNode> all(Call call) {
        List<JsonNode> all = new ArrayList<>();
        for (JsonNode row : call.broker().getOnce("/" + PLUGINS).path("connectorPlugins")) {
            if (row.path("plugin").asText().equals(Defined.PLUGIN)) {
                all.add(row);
            }
        }
        return all;
    }

    static Answer list(Call call) {
        List<Object> shown = new ArrayList<>();
        for (JsonNode row : all(call)) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("class", row.path(TYPE).asText());
            one.put(TYPE, row.path("direction").asText().toLowerCase(Locale.ROOT));
            one.put("version", version(row.path("description").asText()));
            shown.add(one);
        }
        return Answer.ok(shown);
    }

    /** Extracts the version from a description like {@code Name VERSION of Kafka Connect, ...}. */
    private static String version(String description) {
        String[] words = description.split(" ", 3);
        return words.length < 3 ? "" : words[1];
    }

    /** Finds a connector class by its full or short name. */
    private static JsonNode find(Call call, String name) {
        for (JsonNode row : all(call)) {
            String type = row.path(TYPE).asText();
            String last = type.substring(type.lastIndexOf('.') + 1);
            if (type.equals(name)
                    || last.equalsIgnoreCase(name)
                    || last.equalsIgnoreCase(name + "Connector")) {
                return row;
            }
        }
        throw new RefusedRequest(404, "there is no connector " + name + " below plugin.path");
    }

    /** Returns {@code sink} or {@code source}, or {@code unknown} if the class is not installed. */
    static String direction(Call call, Defined defined) {
        return direction(call, defined.config());
    }

    static boolean isSource(Call call, Map<String, String> config) {
        return direction(call, config).equals("source");
    }

    private static String direction(Call call, Map<String, String> config) {
        try {
            JsonNode row = find(call, config.getOrDefault(Defined.CLASS, ""));
            return row.path("direction").asText().toLowerCase(Locale.ROOT);
        } catch (RefusedRequest gone) {
            return "unknown";
        }
    }

    private static JsonNode schema(Call call, String name) {
        String type = find(call, name).path(TYPE).asText();
        return call.broker()
                .get(BrokerRequests.at(PLUGINS, Defined.PLUGIN), Map.of(TYPE, type))
                .path("schema");
    }

    static Answer settings(Call call, String name) {
        JsonNode schema = schema(call, name);
        Set<String> required = required(schema);
        List<Object> shown = new ArrayList<>();
        schema.path("properties")
                .properties()
                .forEach(
                        each ->
                                shown.add(
                                        definition(
                                                each.getKey(),
                                                each.getValue(),
                                                required.contains(each.getKey()))));
        return Answer.ok(shown);
    }

    private static Set<String> required(JsonNode schema) {
        Set<String> required = new HashSet<>();
        schema.path("required").forEach(name -> required.add(name.asText()));
        return required;
    }

    private static Map<String, Object> definition(
            String name, JsonNode property, boolean required) {
        Map<String, @Nullable Object> definition = new LinkedHashMap<>();
        definition.put("name", name);
        definition.put(TYPE, type(property));
        definition.put("required", required);
        JsonNode standard = property.path("default");
        definition.put("default_value", standard.isMissingNode() ? null : standard.asText());
        definition.put("importance", required ? "HIGH" : "MEDIUM");
        definition.put("documentation", property.path("description").asText());
        definition.put("group", property.path("x-group").asText());
        definition.put("width", "MEDIUM");
        definition.put("display_name", name);
        definition.put("dependents", List.of());
        definition.put("order", property.path("x-order").asInt());
        return definition;
    }

    private static String type(JsonNode property) {
        return switch (property.path(TYPE).asText()) {
            case "integer" -> "LONG";
            case "boolean" -> "BOOLEAN";
            case "array" -> "LIST";
            default -> property.path("writeOnly").asBoolean() ? "PASSWORD" : "STRING";
        };
    }

    /**
     * Validates a configuration without creating a connector, and returns each setting with its
     * value and errors.
     */
    static Answer validate(Call call, String name) {
        Map<String, String> config = Call.config(call.object());
        config.putIfAbsent(Defined.CLASS, name);
        JsonNode schema = schema(call, name);
        String connector = config.getOrDefault("name", "validate");
        Map<String, List<String>> errors = new HashMap<>();
        call.broker()
                .send(
                        "POST",
                        "/connectors/validate",
                        Defined.body(connector, config, isSource(call, config)))
                .path("errors")
                .forEach(
                        error ->
                                errors.computeIfAbsent(
                                                error.path("setting").asText(),
                                                key -> new ArrayList<>())
                                        .add(error.path("message").asText()));
        Set<String> required = required(schema);
        Set<String> groups = new LinkedHashSet<>();
        List<Object> configs = new ArrayList<>();
        Set<String> names = new LinkedHashSet<>();
        schema.path("properties").fieldNames().forEachRemaining(names::add);
        names.addAll(errors.keySet());
        for (String setting : names) {
            JsonNode property = schema.path("properties").path(setting);
            groups.add(property.path("x-group").asText());
            Map<String, Object> both = new LinkedHashMap<>();
            both.put("definition", definition(setting, property, required.contains(setting)));
            both.put("value", value(setting, property, config, errors));
            configs.add(both);
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("name", name);
        answer.put("error_count", errors.values().stream().mapToInt(List::size).sum());
        answer.put("groups", groups);
        answer.put("configs", configs);
        return Answer.ok(answer);
    }

    private static Map<String, Object> value(
            String setting,
            JsonNode property,
            Map<String, String> config,
            Map<String, List<String>> errors) {
        JsonNode standard = property.path("default");
        String value =
                config.getOrDefault(setting, standard.isMissingNode() ? null : standard.asText());
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        shown.put("name", setting);
        shown.put("value", property.path("writeOnly").asBoolean() && value != null ? "***" : value);
        List<String> recommended = new ArrayList<>();
        property.path("enum").forEach(choice -> recommended.add(choice.asText()));
        shown.put("recommended_values", recommended);
        shown.put("errors", errors.getOrDefault(setting, List.of()));
        shown.put("visible", true);
        return shown;
    }
}
