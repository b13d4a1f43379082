// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Converts the lines of one file to JSON values. */
public final class LineValues {
    private static final String TITLE_HINT = "set csv.skip.rows if the file starts with a title";

    private final String format;
    private final Csv csv;
    private final boolean header;
    private final char separator;
    private final boolean shortRows;
    private List<String> headings = List.of();
    private @Nullable String markedHeader;

    /** The headings, with a number added to repeated ones. */
    private List<String> columns = List.of();

    public LineValues(Settings settings) {
        format = settings.text("format");
        separator = LineFormat.separator(settings);
        csv = new Csv(separator);
        shortRows = settings.flag("csv.allow.short.rows");
        header = format.equals("csv") && settings.flag("csv.header");
    }

    /** Returns true if the file has a header row with the column names. */
    public boolean hasHeader() {
        return header;
    }

    /** Returns true if the line has no value. Spreadsheets save an empty row as separators only. */
    public boolean isBlank(String line) {
        if (format.equals("csv")) {
            for (int i = 0; i < line.length(); i++) {
                if (line.charAt(i) != separator && !Character.isWhitespace(line.charAt(i))) {
                    return false;
                }
            }
            return true;
        }
        return !format.equals("text") && line.isBlank();
    }

    /**
     * Reads the names of the columns.
     *
     * @throws IllegalArgumentException if the header contradicts the settings
     */
    public void header(String line) {
        if (line.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    "it contains zero bytes: set charset to UTF-16LE or UTF-16BE");
        }
        if (line.matches("sep=.")) {
            throw new IllegalArgumentException(
                    "it only names the separator: set csv.separator, and csv.skip.rows to 1");
        }
        headings = csv.parse(line);
        markedHeader = "\ufeff" + line;
        if (headings.size() == 1 && !line.startsWith("\"")) {
            for (String other : List.of("\t", ";", ",", "|")) {
                if (line.contains(other)) {
                    throw new IllegalArgumentException(
                            "it has only one column: set csv.separator to '"
                                    + other.replace("\t", "tab")
                                    + "', or csv.skip.rows if it is a title");
                }
            }
        }
        if (separator == ',' && headings.size() > 1) {
            requireMostlyCommas(line);
        }
        Set<String> taken = new HashSet<>(headings);
        Map<String, Integer> counts = new HashMap<>();
        columns = new ArrayList<>();
        for (String heading : headings) {
            String name = heading;
            if (!heading.isEmpty() && counts.putIfAbsent(heading, 1) != null) {
                do {
                    name = heading + "_" + counts.merge(heading, 1, Integer::sum);
                } while (!taken.add(name));
            }
            columns.add(name);
        }
    }

    /** Detects a header such as {@code id;price, EUR}, whose comma is part of a heading. */
    private void requireMostlyCommas(String line) {
        String unquoted = line.replaceAll("\"[^\"]*\"", "");
        for (char other : new char[] {';', '\t'}) {
            if (unquoted.chars().filter(it -> it == other).count() >= headings.size() - 1) {
                throw new IllegalArgumentException(
                        "commas do not seem to separate its columns: set csv.separator to '"
                                + (other == '\t' ? "tab" : other)
                                + "', or quote the headings");
            }
        }
    }

    /**
     * Returns true if the row continues after this line's line break.
     *
     * @param continued whether this line continues the previous one
     */
    public boolean continuesOnNextLine(String line, boolean continued) {
        return format.equals("csv") && csv.isOpen(line, continued);
    }

    /**
     * Returns the value of a line, or null if the line repeats the header.
     *
     * @throws IllegalArgumentException if the line is invalid in the configured format
     */
    public byte @Nullable [] value(String line) {
        return switch (format) {
            case "text" -> new TextNode(line).toString().getBytes(UTF_8);
            case "csv" -> {
                // Files that were concatenated repeat their byte order mark with their header.
                List<String> fields =
                        csv.parse(line.equals(markedHeader) ? line.substring(1) : line);
                yield fields.size() > 1 && fields.equals(headings)
                        ? null
                        : row(fields).toString().getBytes(UTF_8);
            }
            default -> {
                byte[] value = line.getBytes(UTF_8);
                FileJson.read(value); // only valid JSON may be written to the topic
                yield value;
            }
        };
    }

    /**
     * Converts a row to an object of strings, because CSV has no types. Without a header, the
     * columns are numbered.
     */
    private ObjectNode row(List<String> fields) {
        boolean tooLong = header && fields.size() > columns.size();
        if (tooLong || (fields.size() < columns.size() && !shortRows)) {
            throw new IllegalArgumentException(
                    "the row has %d fields, but the header has %d; %s"
                            .formatted(
                                    fields.size(),
                                    columns.size(),
                                    tooLong
                                            ? TITLE_HINT
                                            : "set csv.allow.short.rows to accept it"));
        }
        ObjectNode row = FileJson.NODES.objectNode();
        for (int i = 0; i < fields.size(); i++) {
            String name = header ? columns.get(i) : "column" + (i + 1);
            // Data frames are exported with an unnamed first column.
            if (i == 0 || !name.isEmpty()) {
                row.put(name, fields.get(i));
            } else if (!fields.get(i).isEmpty()) {
                throw new IllegalArgumentException(
                        "field " + (i + 1) + " has no heading; " + TITLE_HINT);
            }
        }
        return row;
    }
}
