// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.StoredCredential;

import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The changes that one request makes to one user's SCRAM keys. Mechanisms are independent, as in
 * Kafka, but a replaced or deleted password never remains valid in another form.
 */
final class ScramChange {
    private static final int MIN_ITERATIONS = 4_096;

    /** The maximum iteration count that librdkafka accepts. */
    private static final int MAX_ITERATIONS = 1_000_000;

    private static final int MAX_SALT_BYTES = 256;

    /** The mechanisms, indexed by Kafka's code minus one. */
    private static final List<ScramMechanism> MECHANISMS =
            List.of(ScramMechanism.SHA_256, ScramMechanism.SHA_512);

    private final Set<ScramMechanism> named = EnumSet.noneOf(ScramMechanism.class);
    private final List<ScramMechanism> deleted = new ArrayList<>();
    private final List<ScramKeys> set = new ArrayList<>();
    private ApiError fault = ApiError.NONE;

    /** Returns Kafka's code for a mechanism. */
    static byte code(ScramMechanism mechanism) {
        return (byte) (MECHANISMS.indexOf(mechanism) + 1);
    }

    /** Returns the mechanism with this code, or null. */
    static @Nullable ScramMechanism mechanism(byte code) {
        return code < 1 || code > MECHANISMS.size() ? null : MECHANISMS.get(code - 1);
    }

    void add(ScramCredentialDeletion deletion) {
        ScramMechanism mechanism = name(deletion.mechanism());
        if (mechanism != null) {
            deleted.add(mechanism);
        }
    }

    void add(ScramCredentialUpsertion upsertion) {
        ScramMechanism mechanism = name(upsertion.mechanism());
        if (mechanism == null) {
            return;
        }
        int iterations = upsertion.iterations();
        if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
            unacceptable(
                    iterations
                            + " iterations are outside the allowed range of "
                            + MIN_ITERATIONS
                            + " to "
                            + MAX_ITERATIONS);
        } else if (upsertion.salt().length > MAX_SALT_BYTES) {
            unacceptable("the salt exceeds the maximum of " + MAX_SALT_BYTES + " bytes");
        } else {
            try {
                set.add(
                        ScramKeys.ofSaltedPassword(
                                mechanism,
                                iterations,
                                upsertion.salt(),
                                upsertion.saltedPassword()));
            } catch (IllegalArgumentException e) {
                unacceptable(String.valueOf(e.getMessage()));
            }
        }
    }

    private void unacceptable(String why) {
        fault = new ApiError(Errors.UNACCEPTABLE_CREDENTIAL, why);
    }

    private @Nullable ScramMechanism name(byte code) {
        ScramMechanism mechanism = mechanism(code);
        if (mechanism == null) {
            fault =
                    new ApiError(
                            Errors.UNSUPPORTED_SASL_MECHANISM,
                            "SCRAM mechanism " + code + " is not supported");
        } else if (!named.add(mechanism)) {
            fault =
                    new ApiError(
                            Errors.DUPLICATE_RESOURCE,
                            "the request alters " + mechanism.saslName() + " of this user twice");
            return null;
        }
        return mechanism;
    }

    /** Returns the error if the change is invalid, otherwise {@link ApiError#NONE}. */
    ApiError fault() {
        return fault;
    }

    /**
     * Returns the credential after the change. A null argument or result means that the user does
     * not exist.
     *
     * @throws RefusedException if keys to be deleted do not exist
     */
    @Nullable StoredCredential apply(@Nullable StoredCredential now) {
        StoredCredential before = now == null ? StoredCredential.NONE : now;
        List<ScramKeys> keys = new ArrayList<>(before.scram());
        for (ScramMechanism mechanism : deleted) {
            if (!keys.remove(before.keys(mechanism))) {
                throw new RefusedException(
                        Reason.UNKNOWN_RESOURCE,
                        "the user has no credential for " + mechanism.saslName());
            }
        }
        for (ScramKeys newer : set) {
            ScramKeys replaced = before.keys(newer.mechanism());
            keys.removeIf(it -> replaced != null && it.sharesSaltWith(replaced));
        }
        keys.addAll(set);
        String hash = set.isEmpty() && !keys.isEmpty() ? before.hash() : "";
        var after = new StoredCredential(hash, keys, before.signingSecret());
        return after.equals(StoredCredential.NONE) ? null : after;
    }
}
