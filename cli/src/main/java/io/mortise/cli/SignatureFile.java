// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;

/**
 * Reads the signature file {@code FILE.sig} next to a plugin's jar. It contains the 64 bytes that
 * openssl writes, either raw or in base64.
 */
final class SignatureFile {
    private static final int BYTES = 64;
    private static final int MAX_BYTES = 1_024;

    private SignatureFile() {}

    /**
     * Returns the signature as a query parameter, or an empty string if there is no signature file.
     */
    static String query(Path file) {
        Path signature = file.resolveSibling(file.getFileName() + ".sig");
        try (InputStream in = Files.newInputStream(signature)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            String text =
                    bytes.length == BYTES
                            ? Base64.getUrlEncoder().encodeToString(bytes)
                            : new UnicodeReader(new ByteArrayInputStream(bytes))
                                    .readAllAsString()
                                    .strip();
            return "&signature=" + BrokerCommand.encoded(text);
        } catch (NoSuchFileException unsigned) {
            return "";
        } catch (CharacterCodingException malformed) {
            throw CommandFailure.refused(
                    signature + " is neither the 64 bytes of a signature nor their base64 text");
        } catch (IOException unreadable) {
            throw CommandFailure.unreadable(signature, unreadable);
        }
    }
}
