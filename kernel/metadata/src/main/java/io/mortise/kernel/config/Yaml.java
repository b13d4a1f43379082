// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A YAML tree whose nodes have line numbers. */
sealed interface Yaml {
    /** The line on which the node begins, starting at 1. */
    int line();

    /** A key without a value, or with {@code null}. */
    record Absent(int line) implements Yaml {}

    /** A single value. */
    record Scalar(int line, String text) implements Yaml {}

    /** A list. */
    record Sequence(int line, List<Yaml> items) implements Yaml {}

    /**
     * A section of keys and values.
     *
     * @param lines the line number of each key
     * @param variables for keys set from the environment, the name of the variable
     */
    record Mapping(
            int line,
            Map<String, Yaml> entries,
            Map<String, Integer> lines,
            Map<String, String> variables)
            implements Yaml {
        Mapping(int line, Map<String, Yaml> entries, Map<String, Integer> lines) {
            this(line, entries, lines, Map.of());
        }
    }

    /** Parses the value of an environment variable, which must not be blank. */
    static Yaml parseValue(String variable, String text) throws ConfigException {
        try (YAMLParser parser = new YAMLFactory().createParser(text)) {
            parser.nextToken();
            Yaml value = node(variable, parser);
            if (parser.nextToken() != null) {
                throw new ConfigException(variable + ": holds more than one value");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw malformed(variable, e);
        } catch (IOException e) {
            throw new ConfigException(variable + ": " + e.getMessage());
        }
    }

    /** Parses a file that holds one YAML document. An empty file yields an empty section. */
    static Mapping parse(String file, String text) throws ConfigException {
        try (YAMLParser parser = new YAMLFactory().createParser(text)) {
            Mapping root = null;
            while (parser.nextToken() != null) {
                if (parser.currentToken() == JsonToken.VALUE_NULL) {
                    continue;
                }
                int line = parser.currentTokenLocation().getLineNr();
                if (!(node(file, parser) instanceof Mapping mapping)) {
                    throw new ConfigException(
                            file
                                    + " line "
                                    + line
                                    + ": expected sections, as in 'listeners:', with an ordinary"
                                    + " space after each colon");
                }
                if (root != null) {
                    throw new ConfigException(
                            file
                                    + " line "
                                    + line
                                    + ": a second document begins here, after '---', but only one"
                                    + " is allowed: remove the '---' line");
                }
                root = mapping;
            }
            return root == null ? new Mapping(1, Map.of(), Map.of()) : root;
        } catch (JsonProcessingException e) {
            throw malformed(file, e);
        } catch (IOException e) {
            throw new ConfigException(file + ": " + e.getMessage());
        }
    }

    /**
     * Converts a parser exception to a short message. The parser's message quotes whole lines, and
     * its location is not that of the error, so the last position in its text is used.
     */
    private static ConfigException malformed(String file, JsonProcessingException e) {
        String message = e.getOriginalMessage();
        int place = message.lastIndexOf("\n in '");
        if (place < 0) {
            return new ConfigException(file + " is not valid YAML: " + message);
        }
        String line = message.substring(place).replaceAll("(?s).*?, line ([0-9]+),.*", "$1");
        int context = message.lastIndexOf("^\n", place);
        String problem =
                message.substring(context < 0 ? 0 : context + 2, place)
                        .replaceAll("\\s+", " ")
                        .replaceAll(
                                "(, but found|(?<=tag handle) ).*", ""); // It would quote a value.
        String what =
                problem.contains("(TAB)")
                        ? "found a tab, but YAML allows only spaces here"
                        : problem
                                + " (text with one of :{}[]*&@#\\ in it may need 'quotes', and"
                                + " pasted text may have non-breaking spaces)";
        return new ConfigException(file + " line " + line + ": " + what);
    }

    private static Yaml node(String file, YAMLParser parser) throws IOException, ConfigException {
        int line = parser.currentTokenLocation().getLineNr();
        if (parser.isCurrentAlias()) {
            throw new ConfigException(
                    file
                            + " line "
                            + line
                            + ": a value that begins with '*' is a YAML alias, which is not"
                            + " supported: write out the value, or put it in quotes if it is"
                            + " literal text");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> mapping(file, parser, line);
            case START_ARRAY -> {
                List<Yaml> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(node(file, parser));
                }
                yield new Sequence(line, items);
            }
            case VALUE_NULL -> new Absent(line);
            default -> new Scalar(line, parser.getText());
        };
    }

    private static Mapping mapping(String file, YAMLParser parser, int line)
            throws IOException, ConfigException {
        Map<String, Yaml> entries = new LinkedHashMap<>();
        Map<String, Integer> lines = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.currentName();
            int keyLine = parser.currentTokenLocation().getLineNr();
            parser.nextToken();
            Integer earlier = lines.put(key, keyLine);
            if (earlier != null) {
                throw new ConfigException(
                        file
                                + " line "
                                + keyLine
                                + ": '"
                                + key
                                + "' is already set on line "
                                + earlier
                                + "; remove one of them");
            }
            entries.put(key, node(file, parser));
        }
        return new Mapping(line, entries, lines);
    }

    /** Returns a scalar's text, "" for an absent value, or null for a list or a section. */
    default @Nullable String text() {
        return switch (this) {
            case Absent absent -> "";
            case Scalar scalar -> scalar.text();
            case Sequence list -> null;
            case Mapping section -> null;
        };
    }
}
