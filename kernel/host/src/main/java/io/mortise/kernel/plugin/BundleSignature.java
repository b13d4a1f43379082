// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.Base64;

/** A detached Ed25519 signature (RFC 8032) over a bundle's file. */
public final class BundleSignature {
    /** The length of an Ed25519 signature. */
    public static final int BYTES = 64;

    private static final int BASE64_DIGITS = Math.ceilDiv(BYTES * Byte.SIZE, 6);

    private BundleSignature() {}

    /**
     * Decodes a signature in standard or URL-safe base64, ignoring line breaks and tabs.
     *
     * @throws RefusedException if the text does not encode 64 bytes
     */
    public static byte[] parse(String text) {
        // An unescaped '+' in a URL query arrives as a space, so a leading space may be a digit.
        // The last digit is never '+'.
        String line = text.stripTrailing().replaceAll("[\r\n\t]", "");
        int leadingSpaces = line.length() - line.stripLeading().length();
        int surplus = line.replace("=", "").length() - BASE64_DIGITS;
        String plain = line.substring(Math.clamp(surplus, 0, leadingSpaces)).replace(' ', '+');
        try {
            byte[] bytes = Base64.getDecoder().decode(plain.replace('-', '+').replace('_', '/'));
            if (bytes.length == BYTES) {
                return bytes;
            }
        } catch (IllegalArgumentException malformed) {
            // Rejected below.
        }
        throw new RefusedException(
                Reason.INVALID_REQUEST,
                "the signature is not base64 of 64 bytes: make it with openssl pkeyutl -sign"
                        + " -rawin -inkey KEY -in FILE -out FILE.sig");
    }
}
