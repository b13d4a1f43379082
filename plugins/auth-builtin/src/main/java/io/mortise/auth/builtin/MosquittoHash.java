// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import org.jspecify.annotations.Nullable;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A password hash from mosquitto's password file, stored as {@code mosquitto} followed by the
 * file's text: {@code $6$SALT$HASH} for one SHA-512 of password and salt, or {@code
 * $7$ITERATIONS$SALT$HASH} for PBKDF2 with SHA-512. Both are cheap to attack, so the hash is
 * replaced when the user logs in.
 *
 * @param iterations 0 for the first kind
 */
@SuppressWarnings("ArrayRecordComponent") // compared by matches() alone, in constant time
record MosquittoHash(int iterations, byte[] salt, byte[] hash) {
    private static final Pattern FORMAT =
            Pattern.compile("mosquitto\\$(?:6|7\\$([1-9][0-9]{0,5}))\\$([^$]+)\\$([^$]+)");
    private static final String HMAC = "HmacSHA512";

    /** Parses a credential, or returns null if it is not such a hash. */
    static @Nullable MosquittoHash parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        return new MosquittoHash(
                parts.group(1) == null ? 0 : Integer.parseInt(parts.group(1)),
                Base64.getDecoder().decode(parts.group(2)),
                Base64.getDecoder().decode(parts.group(3)));
    }

    boolean matches(byte[] password) {
        try {
            return MessageDigest.isEqual(
                    hash, iterations == 0 ? digest(password) : pbkdf2(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-512", e);
        }
    }

    private byte[] digest(byte[] password) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-512");
        digest.update(password);
        return digest.digest(salt);
    }

    /** Computes the first block (RFC 8018, 5.2). The JDK's own function takes only characters. */
    private byte[] pbkdf2(byte[] password) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        // The JDK refuses an empty key, which HMAC pads with zeros.
        mac.init(new SecretKeySpec(password.length == 0 ? new byte[1] : password, HMAC));
        mac.update(salt);
        byte[] round = mac.doFinal(new byte[] {0, 0, 0, 1});
        byte[] result = round.clone();
        for (int i = 1; i < iterations; i++) {
            round = mac.doFinal(round);
            for (int j = 0; j < result.length; j++) {
                result[j] ^= round[j];
            }
        }
        return result;
    }

    @Override
    public String toString() {
        return "MosquittoHash";
    }
}
