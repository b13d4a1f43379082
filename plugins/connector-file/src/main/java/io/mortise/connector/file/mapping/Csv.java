// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.mapping;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Formats and parses CSV rows (RFC 4180). */
public final class Csv {
    private static final CsvFactory FACTORY = new CsvFactory();

    private final char separator;
    private final CsvSchema schema;

    public Csv(char separator) {
        this.separator = separator;
        this.schema = CsvSchema.emptySchema().withColumnSeparator(separator);
    }

    /** Formats a field. It is quoted if necessary, or if empty, to distinguish it from null. */
    public String field(String text) {
        boolean plain =
                !text.isEmpty()
                        && text.chars().noneMatch(c -> c == separator || "\"\r\n".indexOf(c) >= 0);
        return plain ? text : '"' + text.replace("\"", "\"\"") + '"';
    }

    /** Joins formatted fields with the separator. */
    public String line(List<String> fields) {
        return String.join(String.valueOf(separator), fields);
    }

    /**
     * Returns true if a line ends inside quotes. A quote in the middle of an unquoted field is an
     * ordinary character.
     *
     * @param continued whether the line begins inside quotes
     */
    public boolean isOpen(String line, boolean continued) {
        boolean open = continued;
        boolean mayOpen = true; // at the start of a field, or after a quote (doubled quote)
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '"' && (open || mayOpen)) {
                open = !open;
                mayOpen = true;
            } else {
                mayOpen = c == separator;
            }
        }
        return open;
    }

    /**
     * Returns the fields of one row.
     *
     * @throws IllegalArgumentException if the row is malformed
     */
    public List<String> parse(String row) {
        List<String> fields = new ArrayList<>();
        try (CsvParser parser = FACTORY.createParser(row)) {
            parser.setSchema(schema);
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue()) {
                    fields.add(parser.getText());
                }
            }
            return fields;
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "the row is not valid CSV (check csv.separator): " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
