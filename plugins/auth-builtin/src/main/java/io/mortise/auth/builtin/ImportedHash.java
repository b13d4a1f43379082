// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;

/**
 * A password hash imported from RabbitMQ definitions, stored as {@code ALGORITHM$HASH}. The
 * algorithm has RabbitMQ's name. The hash is the base64 encoding of a 4-byte salt followed by one
 * digest of salt and password. Such a hash is cheap to attack, so it is replaced when the user logs
 * in.
 */
@SuppressWarnings("ArrayRecordComponent") // compared by matches() alone, in constant time
record ImportedHash(String digest, byte[] saltAndHash) {
    private static final String SCHEME = "rabbit_password_hashing_";
    private static final int SALT_BYTES = 4;

    /** Parses a credential, or returns null if it is not an imported hash. */
    static @Nullable ImportedHash parse(String text) {
        int end = text.indexOf('$');
        if (end < 0 || !text.startsWith(SCHEME)) {
            return null;
        }
        String digest =
                switch (text.substring(SCHEME.length(), end)) {
                    case "sha256" -> "SHA-256";
                    case "sha512" -> "SHA-512";
                    case "md5" -> "MD5";
                    default -> null;
                };
        return digest == null
                ? null
                : new ImportedHash(digest, Base64.getDecoder().decode(text.substring(end + 1)));
    }

    /**
     * Returns true if the password matches. An empty hash, which RabbitMQ uses for users without a
     * password, matches no password.
     */
    boolean matches(byte[] password) {
        if (saltAndHash.length <= SALT_BYTES) {
            return false;
        }
        try {
            MessageDigest hashed = MessageDigest.getInstance(digest);
            hashed.update(saltAndHash, 0, SALT_BYTES);
            byte[] hash = Arrays.copyOfRange(saltAndHash, SALT_BYTES, saltAndHash.length);
            return MessageDigest.isEqual(hash, hashed.digest(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "the JDK does not provide the required algorithm " + digest, e);
        }
    }

    @Override
    public String toString() {
        return "ImportedHash[" + digest + "]";
    }
}
