// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.TenantId;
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

/**
 * Makes the salt and the iteration count that SCRAM shows for an unknown user name. Users have
 * different iteration counts and salt formats, depending on the tool that set their password. Each
 * unknown name imitates one real user, so that the answer does not tell whether the name exists.
 */
final class DecoyScramKeys {
    private static final int DEFAULT_SALT_BYTES = 16;

    /** Kafka's tools write the salt as a number in this radix. */
    private static final int TEXT_SALT_RADIX = 36;

    private @Nullable Object indexedUsers;
    private List<List<ScramKeys>> keysByMechanism = List.of();

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Challenge(byte[] salt, int iterations) {}

    /**
     * @param nameHash a keyed hash of the name, at least 32 bytes
     * @param defaultIterations used while no user has keys for the mechanism
     */
    Challenge challenge(
            MetadataImage image, ScramMechanism mechanism, byte[] nameHash, int defaultIterations) {
        List<ScramKeys> real = realKeys(image, mechanism);
        if (real.isEmpty()) {
            return new Challenge(Arrays.copyOf(nameHash, DEFAULT_SALT_BYTES), defaultIterations);
        }
        // A position in a sorted list, so that a new user changes the answer for few names.
        int position = ByteBuffer.wrap(nameHash).getInt(nameHash.length - Integer.BYTES);
        ScramKeys model = real.get((int) (Integer.toUnsignedLong(position) * real.size() >>> 32));
        byte[] source =
                new String(model.salt(), ISO_8859_1).matches("[0-9a-z]+")
                        ? new BigInteger(1, nameHash).toString(TEXT_SALT_RADIX).getBytes(ISO_8859_1)
                        : nameHash;
        return new Challenge(Arrays.copyOf(source, model.salt().length), model.iterations());
    }

    @SuppressWarnings("ReferenceEquality") // A table is immutable: the same one has not changed.
    private synchronized List<ScramKeys> realKeys(MetadataImage image, ScramMechanism mechanism) {
        if (image.users() != indexedUsers) {
            List<StoredCredential> credentials =
                    image.users().values().stream()
                            .filter(user -> user.tenant().equals(TenantId.DEFAULT))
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
