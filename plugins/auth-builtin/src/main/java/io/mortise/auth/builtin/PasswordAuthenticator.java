// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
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

/** Judges name and password by the users in the metadata. */
final class PasswordAuthenticator implements ProofAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordAuthenticator.class);

    // One text for every failure: it does not tell which names exist.
    private static final Verdict DENIED =
            Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "user name or password is wrong"));

    private static final int SALT_BYTES = 16;

    /** Clients refuse fewer (RFC 7677, section 4); enough for a secret that nobody can guess. */
    private static final int LEAST_SCRAM_ITERATIONS = 4_096;

    private final UserStore users;
    private final int iterations;
    private final RandomGenerator random;
    private final boolean anonymous;
    private final WrongPasswords wrong;
    // Hashed against when the name is unknown, so that the answer takes as long.
    private final PasswordHash nobody;

    /**
     * @param anonymous whether the broker lets in whom nobody knows
     */
    PasswordAuthenticator(
            UserStore users, int iterations, RandomGenerator random, boolean anonymous) {
        this.users = users;
        this.iterations = iterations;
        this.random = random;
        this.anonymous = anonymous;
        this.wrong = new WrongPasswords(random);
        this.nobody = PasswordHash.ofNobody(iterations, random);
    }

    @Override
    public boolean isExpensive(Credentials credentials) {
        String name = credentials.username();
        byte[] password = credentials.password();
        if (name == null || name.isEmpty() || password == null) {
            return false;
        }
        StoredUser user = users.find(TenantId.DEFAULT, name);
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
        StoredUser user = users.find(TenantId.DEFAULT, name);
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
        if (matches(user, password)) {
            return Verdict.accept(new Principal(TenantId.DEFAULT, name, false));
        }
        wrong.add(name, credential, password);
        return DENIED;
    }

    /** Whatever is wrong takes a slow hash, of nobody's if there is no other to compare with. */
    private boolean matches(@Nullable StoredUser user, byte[] password) {
        if (user == null) {
            nobody.matches(password);
            return false;
        }
        StoredCredential stored = StoredCredential.parse(user.credential());
        if (stored.hash().isEmpty()) {
            return matchesKeys(stored.scram(), password);
        }
        SecretHash secret = SecretHash.parse(stored.hash());
        ImportedHash imported = ImportedHash.parse(stored.hash());
        if (secret == null && imported == null) {
            return PasswordHash.parse(stored.hash()).matches(password);
        }
        if (secret != null && secret.matches(password)) {
            return true;
        }
        if (imported != null && imported.matches(password)) {
            replace(user, stored.withPasswordOf(keys(password, iterations)).text());
            return true;
        }
        nobody.matches(password);
        return false;
    }

    /** Kafka's tools set each mechanism by itself, so there may be two passwords. */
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
            nobody.matches(password);
        }
        return false;
    }

    /** For every mechanism, with one salt: that marks them as one password's. */
    private StoredCredential keys(byte[] password, int rounds) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        List<ScramKeys> scram =
                Stream.of(ScramMechanism.values())
                        .map(it -> ScramKeys.ofPassword(it, rounds, salt, password))
                        .toList();
        return new StoredCredential("", scram, null);
    }

    /** One at a time: whoever logs in beside it must not have the user changed again. */
    private synchronized void replace(StoredUser user, String credential) {
        if (!user.equals(users.find(user.tenant(), user.name()))) {
            return;
        }
        try {
            users.put(new StoredUser(user.tenant(), user.name(), credential))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            LOG.warn("The hash of user '{}' stays as it was imported", user.name(), e);
        }
    }

    @Override
    public String encode(byte[] password) {
        return keys(password, iterations).text();
    }

    @Override
    public GeneratedSecret generate() {
        GeneratedSecret made = SecretHash.generate(random);
        byte[] secret = made.secret().getBytes(StandardCharsets.US_ASCII);
        List<ScramKeys> scram = keys(secret, LEAST_SCRAM_ITERATIONS).scram();
        return new GeneratedSecret(
                made.secret(), new StoredCredential(made.credential(), scram, null).text());
    }

    @Override
    public int scramIterations() {
        return iterations;
    }

    /** A name that it does not know is denied, like a wrong password, and as slowly. */
    @Override
    public boolean judgesEveryone() {
        return true;
    }

    @Override
    public void close() {
        // Holds nothing but references.
    }
}
