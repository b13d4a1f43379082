// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import io.mortise.spi.security.Authenticator.GeneratedSecret;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.random.RandomGenerator;

/**
 * The hash of a secret of 256 random bits that the broker generated, stored as {@code
 * generated-sha256$HASH}. The secret cannot be guessed, so a single unsalted digest is sufficient.
 * Only {@link #generate} creates such a credential; a password that a user chose is never stored
 * this way.
 */
@SuppressWarnings("ArrayRecordComponent") // compared by matches() alone, in constant time
record SecretHash(byte[] hash) {
    private static final String SCHEME = "generated-sha256$";
    private static final int SECRET_BYTES = 32;

    static GeneratedSecret generate(RandomGenerator random) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        byte[] hash = digest(secret.getBytes(StandardCharsets.US_ASCII));
        return new GeneratedSecret(secret, SCHEME + Base64.getEncoder().encodeToString(hash));
    }

    /** Parses a credential, or returns null if it is not the hash of a generated secret. */
    static @Nullable SecretHash parse(String text) {
        return text.startsWith(SCHEME)
                ? new SecretHash(Base64.getDecoder().decode(text.substring(SCHEME.length())))
                : null;
    }

    boolean matches(byte @Nullable [] secret) {
        return secret != null && MessageDigest.isEqual(hash, digest(secret));
    }

    private static byte[] digest(byte[] secret) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(secret);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "the JDK does not provide the required algorithm SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return "SecretHash";
    }
}
