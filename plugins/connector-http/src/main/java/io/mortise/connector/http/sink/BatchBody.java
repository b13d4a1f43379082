// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;

import io.mortise.spi.connector.RecordTarget.Part;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;

/** The formats in which records are written to a request body. */
enum BatchBody {
    VALUE("", "", ""),
    ARRAY("[", ",", "]"),
    LINES("", "\n", "\n");

    private static final JsonFactory JSON = new JsonFactory();
    private static final byte[] NONE = "null".getBytes(US_ASCII);

    private final byte[] begin;
    private final byte[] between;
    private final byte[] end;

    BatchBody(String begin, String between, String end) {
        this.begin = begin.getBytes(US_ASCII);
        this.between = between.getBytes(US_ASCII);
        this.end = end.getBytes(US_ASCII);
    }

    static BatchBody of(String setting) {
        return valueOf(setting.toUpperCase(Locale.ROOT));
    }

    /** Returns true if this format accepts the value. Batch formats require valid JSON or null. */
    boolean takes(byte @Nullable [] value) {
        if (this == VALUE || value == null) {
            return true;
        }
        // Given bytes, the parser would also accept UTF-16 and byte order marks.
        try (JsonParser parser =
                JSON.createParser(UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString())) {
            if (parser.nextToken() == null) {
                return false;
            }
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (IOException malformed) {
            return false;
        }
    }

    /**
     * Returns a value's part of a body. A tombstone is JSON null in a batch, and otherwise empty.
     */
    byte[] part(byte @Nullable [] value) {
        if (value == null) {
            return this == VALUE ? new byte[0] : NONE;
        }
        return this == LINES ? onOneLine(value) : value;
    }

    /** Builds the body from the results of {@link #part}. */
    byte[] of(List<Part> rows) {
        var body = new ByteArrayOutputStream();
        body.writeBytes(begin);
        for (int i = 0; i < rows.size(); i++) {
            if (i > 0) {
                body.writeBytes(between);
            }
            body.writeBytes(rows.get(i).bytes());
        }
        body.writeBytes(end);
        return body.toByteArray();
    }

    /** Replaces line breaks with spaces. This is safe, because JSON strings escape line breaks. */
    private static byte[] onOneLine(byte[] value) {
        byte[] line = value.clone();
        for (int i = 0; i < line.length; i++) {
            if (line[i] == '\n' || line[i] == '\r') {
                line[i] = ' ';
            }
        }
        return line;
    }
}
