// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text files in the encodings that common editors use. */
final class FileText {
    private FileText() {}

    /** Reads a file as UTF-8, or as UTF-16 if its byte order mark says so. */
    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        } catch (CharacterCodingException malformed) {
            throw CommandFailure.misused(file + " is not UTF-8 text: save the file as UTF-8");
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        }
    }

    /**
     * Reads the rest of a stream in the same way, and leaves it open.
     *
     * @throws CharacterCodingException if it has another encoding
     */
    static String read(InputStream in) throws IOException {
        String text = new UnicodeReader(in).readAllAsString();
        // ASCII text in UTF-16 without a mark is valid UTF-8, with NUL between its characters.
        if (text.indexOf(0) >= 0) {
            throw new CharacterCodingException();
        }
        return text;
    }
}
