// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.MD4Digest;
import org.bouncycastle.crypto.digests.MD5Digest;
import org.bouncycastle.crypto.digests.RIPEMD160Digest;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.bouncycastle.crypto.digests.SHA224Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A format of stored passwords. Implementations are thread-safe and compare in constant time. */
sealed interface PasswordHash {
    /**
     * Returns true if {@code stored} was made from this password and salt.
     *
     * @throws InvalidRowException if {@code stored} does not have this format
     */
    boolean matches(byte[] password, byte[] salt, byte[] stored) throws InvalidRowException;

    /** Returns true if {@link #matches} is designed to take much processor time. */
    default boolean isSlow() {
        return false;
    }

    /** The hash functions, under EMQX's names. */
    enum HashFunction {
        MD4(MD4Digest::new),
        MD5(MD5Digest::new),
        RIPEMD160(RIPEMD160Digest::new),
        SHA(SHA1Digest::new),
        SHA224(SHA224Digest::new),
        SHA256(SHA256Digest::new),
        SHA384(SHA384Digest::new),
        SHA512(SHA512Digest::new);

        @SuppressWarnings("ImmutableEnumChecker") // a constructor reference has no state
        private final Supplier<Digest> factory;

        HashFunction(Supplier<Digest> factory) {
            this.factory = factory;
        }

        int outputBytes() {
            return factory.get().getDigestSize();
        }

        private byte[] apply(byte[] input) {
            Digest digest = factory.get();
            byte[] output = new byte[digest.getDigestSize()];
            digest.update(input, 0, input.length);
            digest.doFinal(output, 0);
            return output;
        }
    }

    /** The position of the salt relative to the password. */
    enum SaltPosition {
        PREFIX,
        SUFFIX,
        DISABLE;

        private byte[] join(byte[] password, byte[] salt) {
            var joined = ByteBuffer.allocate(password.length + salt.length);
            return switch (this) {
                case PREFIX -> joined.put(salt).put(password).array();
                case SUFFIX -> joined.put(password).put(salt).array();
                case DISABLE -> password;
            };
        }
    }

    /** The salted password itself. */
    record Plain(SaltPosition position) implements PasswordHash {
        @Override
        public boolean matches(byte[] password, byte[] salt, byte[] stored) {
            // The time of this comparison depends only on the length of its first argument.
            return MessageDigest.isEqual(position.join(password, salt), stored);
        }
    }

    /** One digest of the salted password, in hexadecimal. */
    record Salted(HashFunction function, SaltPosition position) implements PasswordHash {
        @Override
        public boolean matches(byte[] password, byte[] salt, byte[] stored)
                throws InvalidRowException {
            byte[] expected = parseHex(stored, function.outputBytes());
            return MessageDigest.isEqual(function.apply(position.join(password, salt)), expected);
        }
    }

    /** A key of PBKDF2 (RFC 8018), in hexadecimal. */
    record Pbkdf2(HashFunction mac, int iterations, int keyBytes) implements PasswordHash {
        @Override
        public boolean matches(byte[] password, byte[] salt, byte[] stored)
                throws InvalidRowException {
            byte[] expected = parseHex(stored, keyBytes);
            var generator = new PKCS5S2ParametersGenerator(mac.factory.get());
            generator.init(password, salt, iterations);
            var key = (KeyParameter) generator.generateDerivedParameters(keyBytes * Byte.SIZE);
            return MessageDigest.isEqual(key.getKey(), expected);
        }

        @Override
        public boolean isSlow() {
            return true;
        }
    }

    /** A bcrypt string, which contains its own cost and salt. */
    record Bcrypt() implements PasswordHash {
        private static final int MIN_COST = 4;

        /** A running hash cannot be stopped, and this cost takes about a second. */
        private static final int MAX_COST = 14;

        private static final Pattern FORMAT =
                Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

        @Override
        public boolean matches(byte[] password, byte[] salt, byte[] stored)
                throws InvalidRowException {
            String text = new String(stored, ISO_8859_1);
            var format = FORMAT.matcher(text);
            if (!format.matches()) {
                throw new InvalidRowException("its hash is not in the format of bcrypt");
            }
            int cost = Integer.parseInt(format.group(1));
            if (cost < MIN_COST || cost > MAX_COST) {
                throw new InvalidRowException(
                        "its bcrypt cost is %d, but must be from %d to %d"
                                .formatted(cost, MIN_COST, MAX_COST));
            }
            return OpenBSDBCrypt.checkPassword(text, password);
        }

        @Override
        public boolean isSlow() {
            return true;
        }
    }

    private static byte[] parseHex(byte[] stored, int bytes) throws InvalidRowException {
        String text = new String(stored, ISO_8859_1);
        if (text.length() != 2 * bytes || !text.chars().allMatch(HexFormat::isHexDigit)) {
            throw new InvalidRowException(
                    "its hash does not consist of " + 2 * bytes + " hexadecimal digits");
        }
        return HexFormat.of().parseHex(text);
    }
}
