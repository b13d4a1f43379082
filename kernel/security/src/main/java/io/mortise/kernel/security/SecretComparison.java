// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.StoredCredential;

import java.util.Objects;

/** Compares a user's declared secrets with the stored ones. */
public final class SecretComparison {
    /** The result of a comparison. */
    public enum Match {
        SAME,
        DIFFERENT,

        /** The stored form is specific to an authenticator, so the kernel cannot check it. */
        UNKNOWN
    }

    private SecretComparison() {}

    /** Compares an encoded credential, including its signing secret. */
    public static Match ofCredential(StoredCredential given, StoredCredential stored) {
        if (given.equals(stored)
                || (lacksPassword(given)
                        && lacksPassword(stored)
                        && Objects.equals(given.signingSecret(), stored.signingSecret()))) {
            return Match.SAME;
        }
        // An imported hash is replaced by SCRAM keys at the user's first login.
        boolean rehashed =
                !given.hash().isEmpty() && stored.hash().isEmpty() && !stored.scram().isEmpty();
        return rehashed ? Match.UNKNOWN : Match.DIFFERENT;
    }

    /**
     * Returns true if a credential has no password. RabbitMQ's API stores that as an algorithm
     * without a hash.
     */
    public static boolean lacksPassword(StoredCredential credential) {
        return credential.scram().isEmpty()
                && credential.hash().matches("(rabbit_password_hashing_\\w+\\$)?");
    }

    /** Compares a password. Takes as long as a login. */
    public static Match ofPassword(
            BrokerSecurity security, String password, StoredCredential stored) {
        ScramKeys checked = null;
        for (ScramKeys keys : stored.scram()) {
            // Keys with the same salt were made from the same password.
            if (checked == null || !keys.sharesSaltWith(checked)) {
                if (!security.matches(keys, password.getBytes(UTF_8))) {
                    return Match.DIFFERENT;
                }
                checked = keys;
            }
        }
        if (!stored.hash().isEmpty()) {
            return Match.UNKNOWN;
        }
        return checked == null ? Match.DIFFERENT : Match.SAME;
    }
}
