// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text files in the encodings that common editors use. */
final class FileText {
    private FileText() {}

    /** Reads a file as UTF-8, or as UTF-16 if it starts with a UTF-16 byte order mark. */
    static String read(Path file) {
        try {
            return decoded(file, Files.readAllBytes(file));
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        }
    }

    private static String decoded(Path file, byte[] bytes) {
        int first = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | bytes[1] & 0xFF;
        boolean wide = first == 0xFEFF || first == 0xFFFE;
        Charset charset = wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            String text = charset.newDecoder().decode(in).toString();
            if (text.indexOf('\0') < 0) {
                return text.startsWith("\uFEFF") ? text.substring(1) : text;
            }
            throw CommandFailure.misused(
                    file
                            + " is UTF-16 text without a byte order mark, or is not text: save it"
                            + " as UTF-8");
        } catch (CharacterCodingException malformed) {
            long line = 1;
            for (int i = 0; i < in.position(); i++) {
                line += bytes[i] == '\n' ? 1 : 0;
            }
            throw CommandFailure.misused(
                    file + " line " + line + ": is not UTF-8 text: save the file as UTF-8");
        }
    }
}
