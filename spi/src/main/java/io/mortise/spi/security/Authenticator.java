// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * One link in the broker's authentication chain. Requests reach it through a bounded queue, and it
 * may block. It is called on a thread for CPU-intensive work, or on a virtual thread if {@link
 * #isExpensive} returns false.
 */
@ConsumerType
public interface Authenticator extends AutoCloseable {
    /**
     * Checks credentials. If this method throws an exception, the client is denied.
     *
     * @return a verdict that accepts or denies the client, or {@link Verdict#ABSTAIN} to leave the
     *     decision to the next authenticator
     */
    Verdict authenticate(Credentials credentials);

    /**
     * Checks credentials together with their origin. The kernel calls only this method; override it
     * if the verdict depends on the listener or on the client's certificate.
     */
    default Verdict authenticate(Credentials credentials, ClientOrigin origin) {
        return authenticate(credentials);
    }

    /**
     * Returns true if checking these credentials takes a millisecond or more of CPU time, as a slow
     * hash does. Waiting for I/O does not count. This method itself must be fast.
     *
     * <p>If it returns true, the call to {@link #authenticate} is queued for one of a few
     * low-priority threads. Otherwise the call is made immediately.
     */
    default boolean isExpensive(Credentials credentials) {
        return true;
    }

    /**
     * Encodes a password as the credential to be stored, or returns null if this authenticator
     * stores no passwords.
     *
     * @param password borrowed for the duration of the call
     */
    default @Nullable String encode(byte[] password) {
        return null;
    }

    /**
     * Returns true if a hash was made from a password. The kernel uses this to keep a user's
     * password out of its signing secret. It may be as slow as a login.
     *
     * @param password borrowed for the duration of the call
     * @param hash a {@link StoredCredential#hash}. The result is false if it is malformed, or if
     *     this authenticator does not know its encoding
     */
    default boolean isPasswordOf(byte[] password, String hash) {
        return false;
    }

    /**
     * Generates a secret with at least 128 random bits, which cannot be guessed and so can be
     * verified without a slow hash. Returns null if this authenticator does not generate secrets.
     */
    default @Nullable GeneratedSecret generate() {
        return null;
    }

    /**
     * Returns true if this authenticator gives a verdict on every user name, or is slow to give
     * one. It is then placed at the end of the chain, and is called only if the other
     * authenticators abstain.
     */
    default boolean judgesEveryone() {
        return false;
    }

    @Override
    void close();

    /**
     * A secret that an authenticator has generated.
     *
     * @param secret the printable secret for the client, which is shown once and not stored
     * @param credential the form in which the secret is stored. It is never the credential of a
     *     password that a user chose
     */
    record GeneratedSecret(String secret, String credential) {
        @Override
        public String toString() {
            return "GeneratedSecret";
        }
    }

    /**
     * The decision of an authenticator. Exactly one component is non-null, or both are null if the
     * authenticator abstains.
     *
     * @param admission the authenticated principal and its validity, if the client is accepted
     * @param refusal the reason, if the client is denied
     */
    record Verdict(@Nullable Admission admission, @Nullable Refusal refusal) {
        /** The verdict that leaves the decision to the next authenticator. */
        public static final Verdict ABSTAIN = new Verdict(null, null);

        /**
         * Accepts the client as {@code principal}. The kernel may cache this verdict for a few
         * minutes, and accept the same credentials without calling the authenticator again.
         */
        public static Verdict accept(Principal principal) {
            return accept(principal, Admission.UNLIMITED);
        }

        /**
         * Accepts the client as {@code principal} for a limited time. The kernel does not cache
         * this verdict.
         */
        public static Verdict accept(Principal principal, long lifeMillis) {
            return new Verdict(new Admission(principal, lifeMillis), null);
        }

        /** Accepts the client with an admission, which may name the user's groups. */
        public static Verdict accept(Admission admission) {
            return new Verdict(admission, null);
        }

        /** Denies the client, regardless of the other authenticators. */
        public static Verdict deny(Refusal refusal) {
            return new Verdict(null, refusal);
        }

        /** Returns the authenticated principal, or null if the client was not accepted. */
        public @Nullable Principal principal() {
            return admission == null ? null : admission.principal();
        }
    }
}
