// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The keys that a server stores for one password and one SCRAM mechanism (RFC 5802, section 3).
 * They are sufficient to verify a proof or a password, but not to produce either. Instances are
 * immutable, and arrays are copied.
 */
public final class ScramKeys {
    private static final byte[] CLIENT_KEY = "Client Key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SERVER_KEY = "Server Key".getBytes(StandardCharsets.US_ASCII);

    private final ScramMechanism mechanism;
    private final int iterations;
    private final byte[] salt;
    private final byte[] storedKey;
    private final byte[] serverKey;

    private ScramKeys(
            ScramMechanism mechanism,
            int iterations,
            byte[] salt,
            byte[] storedKey,
            byte[] serverKey) {
        if (iterations < 1 || salt.length == 0) {
            throw new IllegalArgumentException("SCRAM needs a salt and at least one iteration");
        }
        checkLength(mechanism, "stored key", storedKey);
        checkLength(mechanism, "server key", serverKey);
        this.mechanism = mechanism;
        this.iterations = iterations;
        this.salt = salt.clone();
        this.storedKey = storedKey;
        this.serverKey = serverKey;
    }

    private static void checkLength(ScramMechanism mechanism, String what, byte[] key) {
        if (key.length != mechanism.keyBytes()) {
            throw new IllegalArgumentException(
                    "the %s for %s must have %d bytes, not %d"
                            .formatted(
                                    what, mechanism.saslName(), mechanism.keyBytes(), key.length));
        }
    }

    /**
     * Derives the keys from a password. This is deliberately slow and must not be called on an
     * event loop.
     *
     * @param password the password as UTF-8. SASLprep is not applied, because Kafka's clients do
     *     not apply it either
     * @throws IllegalArgumentException if the salt is empty or the iteration count is less than 1
     */
    public static ScramKeys ofPassword(
            ScramMechanism mechanism, int iterations, byte[] salt, byte[] password) {
        return ofSaltedPassword(
                mechanism, iterations, salt, salted(mechanism, iterations, salt, password));
    }

    /**
     * Derives the keys from a password that has already been salted and hashed.
     *
     * @throws IllegalArgumentException if the salt is empty, the iteration count is less than 1, or
     *     the hash has the wrong length
     */
    public static ScramKeys ofSaltedPassword(
            ScramMechanism mechanism, int iterations, byte[] salt, byte[] saltedPassword) {
        checkLength(mechanism, "salted password", saltedPassword);
        return new ScramKeys(
                mechanism,
                iterations,
                salt,
                mechanism.hash(mechanism.hmac(saltedPassword, CLIENT_KEY)),
                mechanism.hmac(saltedPassword, SERVER_KEY));
    }

    /** Computes the function Hi() of RFC 5802, which is PBKDF2 with one block of output. */
    private static byte[] salted(
            ScramMechanism mechanism, int iterations, byte[] salt, byte[] password) {
        CharBuffer characters = StandardCharsets.UTF_8.decode(ByteBuffer.wrap(password));
        char[] secret = new char[characters.remaining()];
        characters.get(secret);
        PBEKeySpec key = new PBEKeySpec(secret, salt, iterations, mechanism.keyBytes() * Byte.SIZE);
        String algorithm = "PBKDF2With" + mechanism.hmacName();
        try {
            return SecretKeyFactory.getInstance(algorithm).generateSecret(key).getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide " + algorithm, e);
        } finally {
            key.clearPassword();
            Arrays.fill(secret, '\0');
        }
    }

    /**
     * Parses the result of {@link #text}. Returns null if the text does not begin with the name of
     * a mechanism.
     *
     * @throws IllegalArgumentException if the text begins with the name of a mechanism but is
     *     malformed
     */
    static @Nullable ScramKeys parse(String text) {
        String[] fields = text.split("\\$", -1);
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            if (fields.length > 1 && fields[0].equals(scheme(mechanism))) {
                if (fields.length != 5 || !fields[1].matches("[0-9]{1,9}")) {
                    throw new IllegalArgumentException(
                            "expected " + fields[0] + "$ITERATIONS$SALT$STORED_KEY$SERVER_KEY");
                }
                Base64.Decoder base64 = Base64.getDecoder();
                return new ScramKeys(
                        mechanism,
                        Integer.parseInt(fields[1]),
                        base64.decode(fields[2]),
                        base64.decode(fields[3]),
                        base64.decode(fields[4]));
            }
        }
        return null;
    }

    String text() {
        Base64.Encoder base64 = Base64.getEncoder();
        return String.join(
                "$",
                scheme(mechanism),
                Integer.toString(iterations),
                base64.encodeToString(salt),
                base64.encodeToString(storedKey),
                base64.encodeToString(serverKey));
    }

    private static String scheme(ScramMechanism mechanism) {
        return mechanism.saslName().toLowerCase(Locale.ROOT);
    }

    public ScramMechanism mechanism() {
        return mechanism;
    }

    public int iterations() {
        return iterations;
    }

    public byte[] salt() {
        return salt.clone();
    }

    /**
     * Returns true if both sets of keys have the same salt, as do the keys that the broker derives
     * from one password.
     */
    public boolean sharesSaltWith(ScramKeys other) {
        return Arrays.equals(salt, other.salt);
    }

    /**
     * Returns true if these keys were derived from the given password. This is deliberately slow
     * and must not be called on an event loop.
     */
    public boolean matchesPassword(byte[] password) {
        return MessageDigest.isEqual(
                storedKey, ofPassword(mechanism, iterations, salt, password).storedKey);
    }

    /**
     * Returns true if the ClientProof for the given AuthMessage shows that the client knows the
     * password. This check is fast.
     */
    public boolean matchesProof(byte[] authMessage, byte[] proof) {
        byte[] clientKey = mechanism.hmac(storedKey, authMessage);
        if (proof.length != clientKey.length) {
            return false;
        }
        for (int i = 0; i < proof.length; i++) {
            clientKey[i] ^= proof[i];
        }
        return MessageDigest.isEqual(storedKey, mechanism.hash(clientKey));
    }

    /**
     * Returns the ServerSignature, which proves to a client that the server has these keys. Send it
     * only to a client whose proof was valid.
     */
    public byte[] serverSignature(byte[] authMessage) {
        return mechanism.hmac(serverKey, authMessage);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScramKeys keys && text().equals(keys.text());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(salt);
    }

    @Override
    public String toString() {
        return "ScramKeys[" + mechanism.saslName() + ", " + iterations + "]";
    }
}
