// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Generates the salt and iteration count that SCRAM returns for an unknown user name. Real users
 * have different iteration counts and salt formats, depending on the tool that set their password.
 * Each unknown name imitates one real user, so that the response does not reveal whether the name
 * exists.
 */
final class DecoyScramKeys {
    private static final int DEFAULT_SALT_BYTES = 16;
    private static final String SHARED = "all mechanisms";

    /** Kafka's tools write the salt as a number in this radix. */
    private static final int TEXT_SALT_RADIX = 36;

    private @Nullable Object indexedUsers;
    private List<List<ScramKeys>> keysByMechanism = List.of();

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Challenge(byte[] salt, int iterations) {}

    /**
     * @param nameHash returns a keyed hash of the name and the given purpose
     * @param defaultIterations used while no user has keys for the mechanism
     */
    Challenge challenge(
            MetadataImage image,
            ScramMechanism mechanism,
            Function<String, byte[]> nameHash,
            int defaultIterations) {
        List<ScramKeys> real = realKeys(image, mechanism);
        if (real.isEmpty()) {
            return new Challenge(expand(nameHash, SHARED, DEFAULT_SALT_BYTES), defaultIterations);
        }
        // A position in a sorted list, so that a new user changes the answer for few names.
        int position = ByteBuffer.wrap(nameHash.apply("position")).getInt();
        ScramKeys model = real.get((int) (Integer.toUnsignedLong(position) * real.size() >>> 32));
        return new Challenge(saltLike(model.salt(), mechanism, nameHash), model.iterations());
    }

    private static byte[] saltLike(
            byte[] model, ScramMechanism mechanism, Function<String, byte[]> nameHash) {
        // The broker uses one salt for all mechanisms, and clients make one for each.
        String purpose = model.length == DEFAULT_SALT_BYTES ? SHARED : mechanism.saslName();
        byte[] salt = expand(nameHash, purpose, model.length);
        if (new String(model, ISO_8859_1).matches("[0-9a-z]+")) {
            String digits = new BigInteger(1, salt).toString(TEXT_SALT_RADIX);
            return Arrays.copyOf(digits.getBytes(ISO_8859_1), model.length);
        }
        return salt;
    }

    /** A client's salt can be longer than one hash. */
    private static byte[] expand(Function<String, byte[]> nameHash, String purpose, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            byte[] block = nameHash.apply(purpose + " " + bytes.position());
            bytes.put(block, 0, Math.min(block.length, bytes.remaining()));
        }
        return bytes.array();
    }

    @SuppressWarnings("ReferenceEquality") // A table is immutable: the same one has not changed.
    private synchronized List<ScramKeys> realKeys(MetadataImage image, ScramMechanism mechanism) {
        if (image.users() != indexedUsers) {
            List<StoredCredential> credentials =
                    image.users().values().stream()
                            .map(user -> StoredCredential.parse(user.credential()))
                            .toList();
            keysByMechanism =
                    Arrays.stream(ScramMechanism.values())
                            .map(it -> sortedKeys(credentials, it))
                            .toList();
            indexedUsers = image.users();
        }
        return keysByMechanism.get(mechanism.ordinal());
    }

    private static List<ScramKeys> sortedKeys(
            List<StoredCredential> credentials, ScramMechanism mechanism) {
        return credentials.stream()
                .map(credential -> credential.keys(mechanism))
                .filter(Objects::nonNull)
                .sorted(
                        Comparator.comparingInt(ScramKeys::iterations)
                                .thenComparingInt(keys -> keys.salt().length))
                .toList();
    }
}
