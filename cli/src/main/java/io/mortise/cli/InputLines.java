// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;

/** Reads the lines of a stream in UTF-8, or in UTF-16 if its byte order mark says so. */
final class InputLines {
    private static final int BUFFER_CHARACTERS = 1 << 20;

    private final BufferedReader reader;

    InputLines(InputStream in) {
        reader = new BufferedReader(new UnicodeReader(in), BUFFER_CHARACTERS);
    }

    /**
     * Returns the next line in UTF-8, without its LF or CRLF, or null at the end of the input.
     *
     * @throws java.nio.charset.CharacterCodingException if the input is not text
     */
    byte @Nullable [] next() throws IOException {
        int next = reader.read();
        if (next < 0) {
            return null;
        }
        var line = new StringBuilder();
        for (; next >= 0 && next != '\n'; next = reader.read()) {
            line.append((char) next);
        }
        if (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
            line.setLength(line.length() - 1);
        }
        return line.toString().getBytes(UTF_8);
    }

    /** Returns true if more input has already been read. */
    boolean hasBuffered() throws IOException {
        return reader.ready();
    }
}
