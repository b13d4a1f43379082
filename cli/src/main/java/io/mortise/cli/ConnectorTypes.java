// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The commands that show the available connector types: {@code connector types} and {@code
 * connector describe}.
 */
final class ConnectorTypes {
    private ConnectorTypes() {}

    private static String guarantee(JsonNode type) {
        return BrokerCommand.text(type, "guarantee").toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    @Command(
            name = "types",
            description =
                    "Lists what connectors there are, also in plugins that are not installed.")
    static final class Types extends BrokerCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Override
        void run(ControlClient broker) {
            JsonNode answer = broker.get("/connector-plugins");
            if (output.printed(plainOut(), answer)) {
                return;
            }
            var table = new Table("PLUGIN", "TYPE", "DIRECTION", "GUARANTEE", "DESCRIPTION");
            for (JsonNode type : answer.path("connectorPlugins")) {
                table.row(
                        text(type, "plugin"),
                        text(type, "type"),
                        text(type, "direction"),
                        guarantee(type),
                        text(type, "description"));
            }
            for (JsonNode offered : broker.get("/plugins").path("offered")) {
                String id = offered.asText();
                if (id.startsWith("connector-")) {
                    table.row(id, "-", "-", "-", "not installed: mortise plugin install " + id);
                }
            }
            table.print(out());
        }
    }

    @Command(name = "describe", description = "Shows the settings of a connector.")
    static final class Describe extends BrokerCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Parameters(paramLabel = "PLUGIN")
        private String plugin = "";

        @Option(
                names = "--type",
                paramLabel = "TYPE",
                description = "Which of the plugin's connectors (default: its first).")
        private @Nullable String type;

        @Override
        void run(ControlClient broker) {
            String query = type == null ? "" : "?type=" + encoded(type);
            JsonNode answer = broker.get("/connector-plugins/" + encoded(plugin) + query);
            JsonNode schema = answer.path("schema");
            if (output.printed(plainOut(), schema)) {
                return;
            }
            out().println(
                            "%s, type %s: %s (%s, %s)"
                                    .formatted(
                                            plugin,
                                            text(answer, "type"),
                                            text(answer, "description"),
                                            text(answer, "direction"),
                                            guarantee(answer)));
            Map<String, List<Map.Entry<String, JsonNode>>> groups = new LinkedHashMap<>();
            for (Map.Entry<String, JsonNode> setting : schema.path("properties").properties()) {
                groups.computeIfAbsent(
                                text(setting.getValue(), "x-group"), group -> new ArrayList<>())
                        .add(setting);
            }
            groups.forEach((group, settings) -> print(out(), schema, group, settings));
        }

        private static void print(
                PrintWriter out,
                JsonNode schema,
                String group,
                List<Map.Entry<String, JsonNode>> settings) {
            out.println();
            List<String> needed = new ArrayList<>();
            schema.path("required").forEach(name -> needed.add(name.asText()));
            var table =
                    new Table(
                            group.isEmpty() ? "SETTING" : group.toUpperCase(Locale.ROOT),
                            "VALUE",
                            "DEFAULT",
                            "");
            for (Map.Entry<String, JsonNode> setting : settings) {
                JsonNode about = setting.getValue();
                table.row(
                        setting.getKey(),
                        values(about),
                        needed.contains(setting.getKey())
                                ? "(needed)"
                                : value(about.path("default")),
                        text(about, "description") + condition(about));
            }
            table.print(out);
        }

        /** Describes the values that a setting accepts. */
        private static String values(JsonNode about) {
            JsonNode choices =
                    about.path("type").asText().equals("array")
                            ? about.path("items").path("enum")
                            : about.path("enum");
            if (about.path("writeOnly").asBoolean()) {
                return "secret";
            }
            if (!choices.isEmpty()) {
                return value(choices).replace(",", "|");
            }
            return switch (about.path("type").asText()) {
                case "integer" -> "number";
                case "boolean" -> "true|false";
                case "array" -> "list";
                default -> "text";
            };
        }

        private static String value(JsonNode value) {
            List<String> items = new ArrayList<>();
            value.forEach(item -> items.add(item.asText()));
            return value.isArray() ? String.join(",", items) : value.asText();
        }

        private static String condition(JsonNode about) {
            StringBuilder text = new StringBuilder();
            for (Map.Entry<String, JsonNode> on : about.path("x-depends-on").properties()) {
                text.append(" (only if %s is %s)".formatted(on.getKey(), value(on.getValue())));
            }
            return text.toString();
        }
    }
}
