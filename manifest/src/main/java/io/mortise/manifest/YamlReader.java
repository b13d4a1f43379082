// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the documents of a YAML text, with aliases and merge keys resolved. Messages never quote
 * the text, because a syntax error is often in an unquoted password.
 */
public final class YamlReader {
    /** The maximum number of values, in which an alias counts as all that it stands for. */
    private static final int MAX_VALUES = 1_000_000;

    private static final int MAX_DEPTH = 32;
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final String QUOTES = "text with one of :,{}[]*&!@#% may need 'quotes'";

    /** Matches the end of those messages of the parser that repeat a part of the text. */
    private static final Pattern QUOTATION =
            Pattern.compile(
                    "(?s)(,? but found|(?<=found character|escape character|tag handle|character"
                            + " found)| in URI).*");

    /** Matches a space other than U+0020, or a format character such as a byte order mark. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Z}\\p{Cf}&&[^ ]]");

    private record Anchor(Value value, int size) {}

    private final String source;
    private final Parser parser;
    private final Map<String, Anchor> anchors = new HashMap<>();
    private int values;

    private YamlReader(String source, String text) {
        var options = new LoaderOptions();
        options.setCodePointLimit(Manifest.MAX_LENGTH);
        this.source = source;
        this.parser = new ParserImpl(new StreamReader(text), options);
    }

    /**
     * Returns the documents that are not empty, with every single value as text, exactly as
     * written.
     *
     * @throws InvalidManifestException if the text is not valid YAML
     */
    public static List<JsonNode> readAsText(String source, String text) {
        return read(source, text).stream().map(Value::asText).toList();
    }

    /** Returns the documents that are not empty. */
    static List<Value> read(String source, String text) {
        var reader = new YamlReader(source, text);
        try {
            return reader.documents();
        } catch (MarkedYAMLException malformed) {
            throw reader.syntaxError(malformed);
        } catch (ReaderException malformed) {
            throw reader.error(
                    (int)
                                    text.lines()
                                            .takeWhile(
                                                    line ->
                                                            line.indexOf(malformed.getCodePoint())
                                                                    < 0)
                                            .count()
                            + 1,
                    "YAML does not allow the character U+%04X".formatted(malformed.getCodePoint()));
        } catch (YAMLException malformed) {
            throw reader.error(0, "invalid YAML");
        }
    }

    private InvalidManifestException syntaxError(MarkedYAMLException malformed) {
        int line = malformed.getProblemMark().getLine() + 1;
        if (malformed.getProblem().contains("(TAB)")) {
            return error(line, "found a tab where YAML allows only spaces");
        }
        int start =
                malformed.getContextMark() == null
                        ? line
                        : malformed.getContextMark().getLine() + 1;
        return error(
                line,
                "invalid YAML: %s%s; %s, comments begin with #, and pasted text may have non-breaking spaces or ``` lines"
                        .formatted(
                                QUOTATION.matcher(malformed.getProblem()).replaceFirst(""),
                                start == line ? "" : ", in what begins on line " + start,
                                QUOTES));
    }

    private List<Value> documents() {
        List<Value> documents = new ArrayList<>();
        while (!parser.checkEvent(Event.ID.StreamEnd)) {
            if (parser.getEvent().is(Event.ID.DocumentStart)) {
                anchors.clear();
                Value document = value(0);
                if (!(document instanceof Value.Scalar scalar && scalar.text() == null)) {
                    documents.add(document);
                }
            }
        }
        return documents;
    }

    private Value value(int depth) {
        NodeEvent event = (NodeEvent) parser.getEvent();
        int line = event.getStartMark().getLine() + 1;
        if (event instanceof AliasEvent) {
            Anchor anchor = anchors.get(event.getAnchor());
            if (anchor == null) {
                throw error(
                        line,
                        "no earlier anchor in this document has the name after '*'; " + QUOTES);
            }
            count(line, anchor.size());
            return anchor.value();
        }
        if (depth > MAX_DEPTH) {
            throw error(line, "values are nested more than " + MAX_DEPTH + " deep");
        }
        int before = values;
        count(line, 1);
        Value value;
        if (event instanceof ScalarEvent scalar) {
            checkTag(line, scalar.getTag());
            boolean plain = scalar.isPlain() && scalar.getTag() == null;
            boolean isNull = plain && NULLS.contains(scalar.getValue());
            value = new Value.Scalar(line, isNull ? null : scalar.getValue(), plain);
        } else {
            checkTag(line, ((CollectionStartEvent) event).getTag());
            value = event.is(Event.ID.SequenceStart) ? sequence(line, depth) : mapping(line, depth);
        }
        if (event.getAnchor() != null) {
            anchors.put(event.getAnchor(), new Anchor(value, values - before));
        }
        return value;
    }

    private void checkTag(int line, @Nullable String tag) {
        if (tag != null && !tag.equals("tag:yaml.org,2002:str")) {
            throw error(
                    line, "YAML tags are not supported; text that begins with '!' needs 'quotes'");
        }
    }

    private void count(int line, int added) {
        values += added;
        if (values > MAX_VALUES) {
            throw error(
                    line,
                    "the file has more than " + MAX_VALUES + " values, including those of aliases");
        }
    }

    private Value sequence(int line, int depth) {
        List<Value> items = new ArrayList<>();
        while (!parser.checkEvent(Event.ID.SequenceEnd)) {
            items.add(value(depth + 1));
        }
        parser.getEvent();
        return new Value.Sequence(line, items);
    }

    private Value mapping(int line, int depth) {
        Map<String, Value.Entry> entries = new LinkedHashMap<>();
        while (!parser.checkEvent(Event.ID.MappingEnd)) {
            Value key = value(depth + 1);
            String name = key instanceof Value.Scalar scalar ? scalar.text() : null;
            if (name == null) {
                throw error(key.line(), "a key must be text; " + QUOTES);
            } else if (INVISIBLE.matcher(name).lookingAt()) {
                throw error(
                        key.line(),
                        "this key begins with the invisible character U+%04X"
                                .formatted(name.codePointAt(0)));
            }
            Value.Entry earlier = entries.put(name, new Value.Entry(key.line(), value(depth + 1)));
            if (earlier != null) {
                throw error(key.line(), "this key is given twice, first on line " + earlier.line());
            }
        }
        parser.getEvent();
        Value.Entry merged = entries.remove("<<");
        if (merged != null) {
            merge(merged, entries);
        }
        return new Value.Mapping(line, entries);
    }

    /** Applies a merge key. The mapping's own keys win, and then those of earlier mappings. */
    private void merge(Value.Entry merged, Map<String, Value.Entry> entries) {
        for (Value each :
                merged.value() instanceof Value.Sequence list
                        ? list.items()
                        : List.of(merged.value())) {
            if (!(each instanceof Value.Mapping mapping)) {
                throw error(merged.line(), "'<<' needs a mapping or a list of mappings");
            }
            mapping.entries().forEach(entries::putIfAbsent);
        }
    }

    private InvalidManifestException error(int line, String message) {
        return new InvalidManifestException(new Problem(source, line, "", message));
    }
}
