// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramLogin;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.Security.AuthenticationCallback;
import io.mortise.spi.security.SigningKey;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Handles logins in which the client proves that it knows a secret without sending it: SCRAM and
 * signed requests. A check takes only a few HMACs, so it runs on the callback's executor.
 * Thread-safe.
 */
final class Proofs {
    private static final String SIGNATURE = "HmacSHA1";

    // Every failure gets the same message, so that it does not reveal which names exist.
    private static final Refusal WRONG_PASSWORD =
            new Refusal(Reason.BAD_CREDENTIALS, "user name or password is wrong");
    private static final Refusal WRONG_SIGNATURE =
            new Refusal(Reason.BAD_CREDENTIALS, "user name or signature is wrong");

    private final Metadata metadata;
    private final MetadataUsers users;
    private final AuthenticatorChain chain;
    private final Logins logins;

    private final BiConsumer<Executor, Runnable> whenCurrent;
    private final DecoyScramKeys decoys = new DecoyScramKeys();

    /**
     * Creates the service.
     *
     * @param whenCurrent runs a task once this node has the current metadata
     */
    Proofs(
            Metadata metadata,
            AuthenticatorChain chain,
            Logins logins,
            BiConsumer<Executor, Runnable> whenCurrent) {
        this.metadata = metadata;
        this.users = new MetadataUsers(metadata);
        this.chain = chain;
        this.logins = logins;

        this.whenCurrent = whenCurrent;
    }

    boolean accepted() {
        return chain.scramIterations() > 0;
    }

    @Nullable ScramLogin scram(Credentials claimed, ScramMechanism mechanism) {
        int iterations = chain.scramIterations();
        return iterations == 0 ? null : new Scram(claimed, mechanism, iterations);
    }

    void verify(
            Credentials claimed,
            byte[] signature,
            byte[] signed,
            Executor executor,
            AuthenticationCallback callback) {
        settle(
                claimed,
                () -> judge(user(claimed), signature, signed),
                WRONG_SIGNATURE,
                executor,
                callback);
    }

    private void settle(
            Credentials claimed,
            Supplier<Verdict> judge,
            Refusal refusal,
            Executor executor,
            AuthenticationCallback callback) {
        whenCurrent.accept(
                executor, () -> logins.settle(claimed, judge, refusal, executor, callback));
    }

    private Verdict judge(Principal user, byte[] signature, byte[] signed) {
        StoredCredential stored = stored(user);
        if (stored == null) {
            return logins.admitsUnknownNames(metadata.image())
                    ? Verdict.accept(Principal.ANONYMOUS)
                    : deny("there is no such user");
        } else if (!accepted()) {
            return deny(
                    "no authenticator for the broker's own users is running; start one, such as"
                            + " auth-builtin");
        } else if (stored.signingSecret() == null) {
            return deny("the user has no signing secret (mortise user signing-secret)");
        }
        return signingKey(user).verifies(signature, ByteBuffer.wrap(signed))
                ? Verdict.accept(user)
                : deny("the signature is wrong");
    }

    SigningKey signingKey(Principal user) {
        return user.anonymous() ? (_, _) -> false : new Key(user);
    }

    /** Returns the user who logs in with the claimed name. */
    private Principal user(Credentials claimed) {
        String name = Objects.requireNonNullElse(claimed.username(), "");
        StoredUser found = users.find(name);
        return new Principal(found == null ? TenantId.DEFAULT : found.tenant(), name, false);
    }

    private @Nullable StoredCredential stored(Principal user) {
        StoredUser found = users.find(user.tenant(), user.name());
        return found == null ? null : StoredCredential.parse(found.credential());
    }

    private static Verdict deny(String why) {
        return Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, why));
    }

    private final class Scram implements ScramLogin {
        private final Credentials claimed;
        private final ScramMechanism mechanism;
        private final byte[] salt;
        private final int iterations;
        private byte @Nullable [] serverSignature;

        Scram(Credentials claimed, ScramMechanism mechanism, int usualIterations) {
            this.claimed = claimed;
            this.mechanism = mechanism;
            StoredCredential stored = stored(user(claimed));
            ScramKeys keys = stored == null ? null : stored.keys(mechanism);
            // Made for every name, so that the time of the answer does not depend on the name.
            Function<String, byte[]> nameHash =
                    purpose -> logins.remembered().mac(purpose + ":" + user(claimed).name());
            var decoy = decoys.challenge(metadata.image(), mechanism, nameHash, usualIterations);
            this.salt = keys == null ? decoy.salt() : keys.salt();
            this.iterations = keys == null ? decoy.iterations() : keys.iterations();
        }

        @Override
        public byte[] salt() {
            return salt.clone();
        }

        @Override
        public int iterations() {
            return iterations;
        }

        @Override
        public void verify(
                byte[] authMessage,
                byte[] proof,
                Executor executor,
                AuthenticationCallback callback) {
            settle(claimed, () -> judge(authMessage, proof), WRONG_PASSWORD, executor, callback);
        }

        /**
         * Checks the proof against the current keys, because the password may have changed since
         * the salt was sent.
         */
        private Verdict judge(byte[] authMessage, byte[] proof) {
            Principal user = user(claimed);
            StoredCredential stored = stored(user);
            if (stored == null) {
                return deny("there is no such user");
            }
            ScramKeys keys = stored.keys(mechanism);
            if (keys == null) {
                return deny(
                        "the user has no keys for "
                                + mechanism.saslName()
                                + "; setting its password again makes them (mortise user put)");
            } else if (!keys.matchesProof(authMessage, proof)) {
                return deny("the password is wrong");
            }
            serverSignature = keys.serverSignature(authMessage);
            return Verdict.accept(user);
        }

        @Override
        public byte[] serverSignature() {
            if (serverSignature == null) {
                throw new IllegalStateException("no proof was accepted");
            }
            return serverSignature.clone();
        }
    }

    /** A user's signing key, which is looked up again only when the user table has changed. */
    private final class Key implements SigningKey {
        private final Principal user;
        private @Nullable Object seen;
        private @Nullable Mac mac;

        Key(Principal user) {
            this.user = user;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Tables are immutable, so identity is enough.
        public boolean verifies(byte[] signature, ByteBuffer... signed) {
            Object table = metadata.image().users();
            if (table != seen) {
                seen = table;
                mac = mac(stored(user));
            }
            if (mac == null) {
                return false;
            }
            for (ByteBuffer bytes : signed) {
                int position = bytes.position();
                mac.update(bytes);
                bytes.position(position);
            }
            return MessageDigest.isEqual(mac.doFinal(), signature);
        }

        private static @Nullable Mac mac(@Nullable StoredCredential stored) {
            String secret = stored == null ? null : stored.signingSecret();
            if (secret == null) {
                return null;
            }
            try {
                Mac mac = Mac.getInstance(SIGNATURE);
                mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), SIGNATURE));
                return mac;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every JDK has " + SIGNATURE, e);
            }
        }
    }
}
