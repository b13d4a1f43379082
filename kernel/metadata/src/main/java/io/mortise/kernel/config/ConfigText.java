// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes the files of the configuration and the secrets to which they refer. */
final class ConfigText {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private ConfigText() {}

    /** Decodes UTF-8, or UTF-16 with a byte order mark, which some Windows editors write. */
    static String decoded(String file, byte[] bytes) throws ConfigException {
        boolean wide = bytes.length >= 2 && (bytes[0] & 0xFF ^ bytes[1] & 0xFF) == 1;
        Charset charset =
                wide && Math.max(bytes[0] & 0xFF, bytes[1] & 0xFF) == 0xFF
                        ? StandardCharsets.UTF_16
                        : StandardCharsets.UTF_8;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            String text = charset.newDecoder().decode(in).toString();
            return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            int line = 1;
            for (int i = 0; i < in.position(); i++) {
                line += bytes[i] == '\n' ? 1 : 0;
            }
            throw new ConfigException(
                    file + " line " + line + ": is not UTF-8 text: save the file as UTF-8");
        }
    }
}
