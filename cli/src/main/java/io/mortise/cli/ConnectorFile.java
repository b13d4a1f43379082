// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A connector definition read from a file. The file contains {@code topics} (a list, or
 * comma-separated names) next to the settings, which may be nested. The same content may be under
 * {@code config}, as in Kafka Connect, or the file may be a response of the HTTP API.
 *
 * @param name the connector's name, or null if the file has none
 * @param plugin the plugin id, or null if the file has none
 * @param settings the settings; a null value selects the default
 */
record ConnectorFile(
        @Nullable String name,
        @Nullable String plugin,
        List<String> topics,
        Map<String, @Nullable String> settings) {
    private static final String TOPICS = "topics";

    /**
     * For each member that can hold the settings, the top-level members allowed with it, as written
     * by Kafka Connect and the HTTP API.
     */
    private static final Map<String, Set<String>> FORMS =
            Map.of(
                    "config", Set.of("name", "config", "tasks", "type", "initial_state"),
                    "settings", Set.of("name", "plugin", TOPICS, "settings", "paused", "status"));

    static ConnectorFile read(Path file) {
        var flat = new Flattening(file);
        flat.add("", unwrapped(SettingsDocument.read(file)));
        String name = flat.values.remove("name");
        String plugin = flat.values.remove("plugin");
        return new ConnectorFile(name, plugin, topics(flat.values.remove(TOPICS)), flat.values);
    }

    /** Returns the settings, name, plugin and topics as members of one object. */
    private static ObjectNode unwrapped(ObjectNode content) {
        for (Map.Entry<String, Set<String>> form : FORMS.entrySet()) {
            if (content.get(form.getKey()) instanceof ObjectNode inside
                    && content.properties().stream()
                            .allMatch(member -> form.getValue().contains(member.getKey()))) {
                for (String member : List.of("name", "plugin", TOPICS)) {
                    if (content.has(member) && !inside.has(member)) {
                        inside.set(member, content.get(member));
                    }
                }
                return inside;
            }
        }
        return content;
    }

    private static List<String> topics(@Nullable String joined) {
        List<String> topics = new ArrayList<>();
        for (String topic : (joined == null ? "" : joined).split(",", -1)) {
            if (!topic.isBlank()) {
                topics.add(topic.strip());
            }
        }
        return topics;
    }

    /** Flattens nested objects into dotted setting names. */
    private static final class Flattening {
        private final Path file;
        private final Map<String, @Nullable String> values = new LinkedHashMap<>();

        Flattening(Path file) {
            this.file = file;
        }

        void add(String prefix, ObjectNode node) {
            for (Map.Entry<String, JsonNode> member : node.properties()) {
                String name = prefix + member.getKey();
                JsonNode value = member.getValue();
                if (value instanceof ObjectNode below) {
                    add(name + ".", below);
                } else if (values.containsKey(name)) {
                    throw fault(name, "is given twice, once nested and once not");
                } else {
                    values.put(name, value.isArray() ? joined(name, value) : value.textValue());
                }
            }
        }

        private String joined(String name, JsonNode list) {
            List<String> items = new ArrayList<>();
            for (JsonNode item : list) {
                String text = item.textValue();
                if (text == null) {
                    throw fault(name, "must be one value, or a list of values");
                }
                if (text.contains(",")) {
                    throw fault(name, "has the item '" + text + "', but a comma separates items");
                }
                items.add(text);
            }
            return String.join(",", items);
        }

        private CommandFailure fault(String name, String what) {
            return CommandFailure.misused(file + ": '" + name + "' " + what);
        }
    }
}
