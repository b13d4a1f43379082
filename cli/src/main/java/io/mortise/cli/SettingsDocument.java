// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.YamlReader;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Parses a settings file in JSON, YAML or Java properties format into an object. Every value is
 * kept as the text that was written, quoted or not, so {@code 1.10} and {@code 007} are unchanged.
 */
final class SettingsDocument {
    private static final Pattern OBJECT = Pattern.compile("(?s)(?:\\s|//[^\n]*\n|/\\*.*?\\*/)*\\{");
    private static final Pattern PROPERTY =
            Pattern.compile("(?s)(\\s|[#!][^\n]*\n)*[\\w.${}-]+[ \t]*=.*");

    /** Accepts trailing commas and Java-style comments. */
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .build();

    private final Path file;

    private SettingsDocument(Path file) {
        this.file = file;
    }

    static ObjectNode read(Path file) {
        return new SettingsDocument(file).parsed(FileText.read(file));
    }

    private ObjectNode parsed(String text) {
        String name = String.valueOf(file.getFileName());
        boolean yaml = name.endsWith(".yaml") || name.endsWith(".yml");
        if (text.isBlank()) {
            throw CommandFailure.misused(file + " is empty");
        }
        if (!yaml && (name.endsWith(".properties") || PROPERTY.matcher(text).matches())) {
            return properties(text);
        }
        boolean json = !yaml && (name.endsWith(".json") || OBJECT.matcher(text).lookingAt());
        return json ? json(text) : yaml(text);
    }

    private ObjectNode yaml(String text) {
        List<JsonNode> documents;
        try {
            documents = YamlReader.readAsText(file.toString(), text);
        } catch (InvalidManifestException malformed) {
            throw CommandFailure.misused(malformed.getMessage());
        }
        if (documents.size() == 1 && documents.getFirst() instanceof ObjectNode object) {
            return object;
        }
        throw CommandFailure.misused(
                file
                        + " does not contain one document of the form 'key: value', with an"
                        + " ordinary space after each colon");
    }

    private ObjectNode json(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            parser.nextToken();
            if (!(node(parser) instanceof ObjectNode object)) {
                throw CommandFailure.misused(file + " does not contain a JSON object");
            } else if (parser.nextToken() != null) {
                throw fault(parser, "unexpected content after the end of the settings");
            }
            return object;
        } catch (JsonProcessingException malformed) {
            throw fault(
                    malformed.getLocation().getLineNr(),
                    "invalid JSON: " + malformed.getOriginalMessage());
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        }
    }

    private JsonNode node(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            return object(parser);
        }
        if (token == JsonToken.START_ARRAY) {
            ArrayNode list = ControlClient.MAPPER.createArrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(node(parser));
            }
            return list;
        }
        return token == null || token == JsonToken.VALUE_NULL
                ? ControlClient.MAPPER.nullNode()
                : ControlClient.MAPPER.getNodeFactory().textNode(parser.getText());
    }

    private ObjectNode object(JsonParser parser) throws IOException {
        ObjectNode object = ControlClient.MAPPER.createObjectNode();
        Map<String, Integer> lines = new HashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            int line = parser.currentTokenLocation().getLineNr();
            Integer earlier = lines.put(key, line);
            if (earlier != null) {
                throw fault(parser, "'" + key + "' is given twice, first on line " + earlier);
            }
            parser.nextToken();
            object.set(key, node(parser));
        }
        return object;
    }

    private CommandFailure fault(JsonParser parser, String what) {
        return fault(parser.currentTokenLocation().getLineNr(), what);
    }

    private CommandFailure fault(int line, String what) {
        return CommandFailure.misused(file + " line " + line + ": " + what);
    }

    private ObjectNode properties(String text) {
        ObjectNode object = ControlClient.MAPPER.createObjectNode();
        var properties =
                new Properties() {
                    private static final long serialVersionUID = 1L;

                    @Override
                    public synchronized Object put(Object key, Object value) {
                        if (object.has(key.toString())) {
                            throw CommandFailure.misused(file + ": '" + key + "' is given twice");
                        }
                        if (value.toString().matches("(?s)\".*\"|'.*'")) {
                            throw CommandFailure.misused(
                                    file
                                            + ": '"
                                            + key
                                            + "' has a quoted value, but a properties file treats"
                                            + " quotes as part of the value: remove them, or use"
                                            + " YAML if they are intended");
                        }
                        object.put(key.toString(), value.toString());
                        return value;
                    }
                };
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException malformed) {
            throw CommandFailure.misused(
                    file
                            + ": a \\u must be followed by four hexadecimal digits; a backslash is"
                            + " written \\\\");
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        }
        return object;
    }
}
