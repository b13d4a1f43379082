// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.mapping.VerbatimJson;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Converts record values to output lines, each of which ends with a line break. */
public final class LineWriter {
    private final String format;
    private final String ending;
    private final Csv csv;
    private final List<String> columns;
    private final boolean header;

    public LineWriter(Settings settings) {
        format = settings.text("format");
        csv = new Csv(LineFormat.separator(settings));
        columns = settings.list("csv.columns");
        header = format.equals("csv") && settings.flag("csv.header");
        ending =
                switch (format) {
                    case "json" -> ".jsonl";
                    case "csv" -> ".csv";
                    default -> ".txt";
                };
    }

    /** Returns the file name extension. */
    public String ending() {
        return ending;
    }

    /** Returns the header of a new file, which may be empty. */
    public byte[] begin() {
        return header ? bytes(csv.line(columns.stream().map(csv::field).toList())) : new byte[0];
    }

    private static byte[] bytes(String line) {
        return (line + '\n').getBytes(UTF_8);
    }

    /**
     * Returns the line for a value.
     *
     * @param value the value, or null for a tombstone, which is written as JSON null or an empty
     *     row
     * @throws IllegalArgumentException if the value cannot be written in the configured format
     */
    public byte[] line(byte @Nullable [] value) {
        if (format.equals("text")) {
            return text(value);
        }
        JsonNode json = value == null ? FileJson.NODES.nullNode() : FileJson.readVerbatim(value);
        String line = format.equals("csv") ? row(json) : json.toString();
        if (hasSurrogate(line) && !UTF_8.newEncoder().canEncode(line)) {
            throw new IllegalArgumentException(
                    "the value has an unpaired surrogate, which UTF-8 cannot encode");
        }
        return bytes(line);
    }

    private static boolean hasSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static byte[] text(byte @Nullable [] value) {
        if (value == null) {
            return bytes("");
        }
        for (byte each : value) {
            if (each == '\n') {
                throw new IllegalArgumentException(
                        "the value has a line break, which format text does not allow");
            }
        }
        byte[] line = Arrays.copyOf(value, value.length + 1);
        line[value.length] = '\n';
        return line;
    }

    private String row(JsonNode json) {
        if (!json.isObject() && !json.isNull()) {
            throw new IllegalArgumentException(
                    "the value is not a JSON object, which csv.columns requires");
        }
        List<String> fields = new ArrayList<>();
        for (String column : columns) {
            JsonNode field = json.path(column);
            boolean absent = field.isNull() || field.isMissingNode();
            fields.add(absent ? "" : csv.field(VerbatimJson.text(field)));
        }
        return csv.line(fields);
    }
}
