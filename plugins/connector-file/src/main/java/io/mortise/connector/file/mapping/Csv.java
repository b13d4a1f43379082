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

/** Lines of fields, as RFC 4180 has them. */
public final class Csv {
    private static final CsvFactory FACTORY = new CsvFactory();

    private final char separator;
    private final CsvSchema schema;

    public Csv(char separator) {
        this.separator = separator;
        this.schema = CsvSchema.emptySchema().withColumnSeparator(separator);
    }

    /** A text as a field: with quotes if it needs them, or is empty and not absent. */
    public String field(String text) {
        boolean plain =
                !text.isEmpty()
                        && text.chars().noneMatch(c -> c == separator || "\"\r\n".indexOf(c) >= 0);
        return plain ? text : '"' + text.replace("\"", "\"\"") + '"';
    }

    /** Fields as they stand beside each other. */
    public String line(List<String> fields) {
        return String.join(String.valueOf(separator), fields);
    }

    /**
     * Whether a line ends inside of quotes. A quote in the middle of a plain field opens none.
     *
     * @param continued whether it begins inside of quotes
     */
    public boolean isOpen(String line, boolean continued) {
        boolean open = continued;
        boolean mayOpen = true; // at a field's start, or behind a closing quote, which it doubles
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
                    "it is not valid CSV (check csv.separator): " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
