// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text files in the encodings that common editors use. */
final class FileText {
    private FileText() {}

    /** Reads a file as UTF-8, or as UTF-16 if its byte order mark says so. */
    static String read(Path file) {
        try (var reader = new UnicodeReader(Files.newInputStream(file))) {
            return reader.readAllAsString();
        } catch (CharacterCodingException malformed) {
            throw CommandFailure.misused(file + " is not UTF-8 text: save the file as UTF-8");
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        }
    }
}
