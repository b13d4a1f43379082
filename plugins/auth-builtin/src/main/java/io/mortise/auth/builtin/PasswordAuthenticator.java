// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ProofAuthenticator;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Authenticates user names and passwords against the users in the broker's metadata. */
final class PasswordAuthenticator implements ProofAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordAuthenticator.class);

    // All failures have the same message, so that it does not reveal which users exist.
    private static final Verdict DENIED =
            Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "user name or password is wrong"));

    private static final int SALT_BYTES = 16;

    /**
     * The minimum iteration count that clients accept (RFC 7677, section 4). It is sufficient for a
     * generated secret, which cannot be guessed.
     */
    private static final int MIN_SCRAM_ITERATIONS = 4_096;

    private final UserStore users;
    private final int iterations;
    private final RandomGenerator random;
    private final boolean anonymous;
    private final CheckedPasswords wrong;

    /**
     * Lets devices that share a password share its hash. {@link #isExpensive} ignores it: guesses
     * could otherwise be tested by the time of the answer, without waiting for their turn.
     */
    private final CheckedPasswords right;

    // A dummy hash that is checked for unknown users, so that the response takes the same time.
    private final PasswordHash dummyHash;

    /**
     * Creates the authenticator.
     *
     * @param anonymous true if the broker admits unknown users anonymously
     */
    PasswordAuthenticator(
            UserStore users, int iterations, RandomGenerator random, boolean anonymous) {
        this.users = users;
        this.iterations = iterations;
        this.random = random;
        this.anonymous = anonymous;
        this.wrong = new CheckedPasswords(random);
        this.right = new CheckedPasswords(random);
        this.dummyHash = PasswordHash.dummy(iterations, random);
    }

    @Override
    public boolean isExpensive(Credentials credentials) {
        String name = credentials.username();
        byte[] password = credentials.password();
        if (name == null || name.isEmpty() || password == null) {
            return false;
        }
        StoredUser user = users.find(name);
        if (user == null && anonymous) {
            return false;
        }
        String credential = user == null ? "" : user.credential();
        SecretHash secret = SecretHash.parse(StoredCredential.parse(credential).hash());
        return (secret == null || !secret.matches(password))
                && !wrong.contains(name, credential, password);
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        String name = credentials.username();
        byte[] password = credentials.password();
        if (name == null || name.isEmpty()) {
            return Verdict.ABSTAIN;
        }
        StoredUser user = users.find(name);
        if (user == null && anonymous) {
            return Verdict.ABSTAIN;
        }
        if (password == null) {
            return DENIED;
        }
        String credential = user == null ? "" : user.credential();
        if (wrong.contains(name, credential, password)) {
            return DENIED;
        }
        if ((right.contains(name, credential, password) || matches(user, password))
                && user != null) {
            right.add(name, credential, password);
            return Verdict.accept(new Principal(user.tenant(), name, false));
        }
        wrong.add(name, credential, password);
        return DENIED;
    }

    /**
     * Returns true if the password matches. Every failure costs a slow hash; the dummy hash is used
     * if the user has no slow hash.
     */
    private boolean matches(@Nullable StoredUser user, byte[] password) {
        if (user == null) {
            dummyHash.matches(password);
            return false;
        }
        StoredCredential stored = StoredCredential.parse(user.credential());
        if (stored.hash().isEmpty()) {
            return matchesKeys(stored.scram(), password);
        }
        SecretHash secret = SecretHash.parse(stored.hash());
        ImportedHash imported = ImportedHash.parse(stored.hash());
        MosquittoHash mosquitto = MosquittoHash.parse(stored.hash());
        if (secret == null && imported == null && mosquitto == null) {
            return PasswordHash.parse(stored.hash()).matches(password);
        }
        if (secret != null && secret.matches(password)) {
            return true;
        }
        if ((imported != null && imported.matches(password))
                || (mosquitto != null && mosquitto.matches(password))) {
            replace(user, stored.withPasswordOf(keys(password, iterations)).text());
            return true;
        }
        dummyHash.matches(password);
        return false;
    }

    /**
     * Checks the password against SCRAM keys. Kafka's tools set each mechanism separately, so a
     * user may have two passwords.
     */
    private boolean matchesKeys(List<ScramKeys> scram, byte[] password) {
        ScramKeys tried = null;
        for (ScramKeys keys : scram.reversed()) {
            if (tried == null || !keys.sharesSaltWith(tried)) {
                if (keys.matchesPassword(password)) {
                    return true;
                }
                tried = keys;
            }
        }
        if (tried == null || tried.iterations() < iterations) {
            dummyHash.matches(password);
        }
        return false;
    }

    /**
     * Derives keys for every SCRAM mechanism. They share one salt, which shows that they belong to
     * the same password.
     */
    private StoredCredential keys(byte[] password, int rounds) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        List<ScramKeys> scram =
                Stream.of(ScramMechanism.values())
                        .map(it -> ScramKeys.ofPassword(it, rounds, salt, password))
                        .toList();
        return new StoredCredential("", scram, null);
    }

    /**
     * Replaces an imported hash. Synchronized, so that concurrent logins update the user only once.
     */
    private synchronized void replace(StoredUser user, String credential) {
        if (!user.equals(users.find(user.tenant(), user.name()))) {
            return;
        }
        try {
            users.put(new StoredUser(user.tenant(), user.name(), credential))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            LOG.warn(
                    "Cannot replace the imported password hash of user '{}'; the weaker hash is"
                            + " kept, and the next login will retry",
                    user.name(),
                    e);
        }
    }

    @Override
    public String encode(byte[] password) {
        return keys(password, iterations).text();
    }

    @Override
    public boolean isPasswordOf(byte[] password, String hash) {
        try {
            SecretHash secret = SecretHash.parse(hash);
            ImportedHash imported = ImportedHash.parse(hash);
            MosquittoHash mosquitto = MosquittoHash.parse(hash);
            if (secret != null) {
                return secret.matches(password);
            } else if (imported != null) {
                return imported.matches(password);
            } else if (mosquitto != null) {
                return mosquitto.matches(password);
            }
            return PasswordHash.parse(hash).matches(password);
        } catch (IllegalArgumentException unknownEncoding) {
            return false;
        }
    }

    @Override
    public GeneratedSecret generate() {
        GeneratedSecret made = SecretHash.generate(random);
        byte[] secret = made.secret().getBytes(StandardCharsets.US_ASCII);
        List<ScramKeys> scram = keys(secret, MIN_SCRAM_ITERATIONS).scram();
        return new GeneratedSecret(
                made.secret(), new StoredCredential(made.credential(), scram, null).text());
    }

    @Override
    public int scramIterations() {
        return iterations;
    }

    /** Returns true: an unknown user is denied like a wrong password, and takes the same time. */
    @Override
    public boolean judgesEveryone() {
        return true;
    }

    @Override
    public void close() {
        // There are no resources to release.
    }
}
