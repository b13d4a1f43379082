// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The kernel's security chain, for protocol plugins. Any thread. */
@ProviderType
public interface Security {
    /**
     * Authenticates; hashing and I/O happen off the caller's thread. What the callback is told
     * holds as it is told: a user who is revoked meanwhile is judged anew. Where clients without
     * credentials are let in, one that shows a name which nobody has is let in likewise, as {@link
     * Principal#ANONYMOUS}. A refusal may take some seconds after many others from one address.
     *
     * @param executor where the callback runs, usually the connection's event loop
     */
    void authenticate(Credentials credentials, Executor executor, AuthenticationCallback callback);

    /**
     * The same for a client that may leave meanwhile: no work is done for one that is gone.
     *
     * @param gone asked on any thread
     */
    default void authenticate(
            Credentials credentials,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        authenticate(credentials, executor, callback);
    }

    /**
     * Finds the user of a name that needs no further proof: a certificate has shown it, which the
     * listener believes. Told as {@link #authenticate} tells.
     */
    default void identify(String name, Executor executor, AuthenticationCallback callback) {
        Refusal refusal = new Refusal(Reason.UNSUPPORTED, "this broker has no users");
        executor.execute(() -> callback.completed(null, refusal));
    }

    /** Whether a {@link BearerAuthenticator} is started. */
    default boolean acceptsTokens() {
        return false;
    }

    /** Whether a {@link ProofAuthenticator} is started. */
    default boolean acceptsProofs() {
        return false;
    }

    /**
     * Begins a login by SCRAM. Does not block.
     *
     * @param claimed with the user's name and no password
     * @return null unless it {@link #acceptsProofs}
     */
    default @Nullable ScramLogin scram(Credentials claimed, ScramMechanism mechanism) {
        return null;
    }

    /**
     * Logs in a client that has signed a request with its user's {@linkplain
     * StoredCredential#signingSecret signing secret}. Told as {@link #authenticate} tells, which
     * includes what becomes of a name that nobody has. Further requests of the connection need only
     * {@link #signingKey}.
     *
     * @param claimed with the user's name and no password
     * @param signature HMAC-SHA1 under the secret's UTF-8; as {@code signed} lent until completion
     */
    default void verify(
            Credentials claimed,
            byte[] signature,
            byte[] signed,
            Executor executor,
            AuthenticationCallback callback) {
        Refusal refusal = new Refusal(Reason.UNSUPPORTED, "this broker has no signing secrets");
        executor.execute(() -> callback.completed(null, refusal));
    }

    /** The key of a user whom {@link #verify} has let in; that of any other verifies nothing. */
    default SigningKey signingKey(Principal principal) {
        return (_, _) -> false;
    }

    /**
     * Whether the rules let {@code principal} do it, from this node's image, without blocking. Deny
     * wins; without a matching rule the answer is no, but yes while there are no users and no rules
     * at all.
     *
     * @param name of the resource; for an address below a topic its whole text with {@code /}
     *     between segments
     */
    boolean allowed(
            Principal principal, String host, Operation operation, ResourceType type, String name);

    /**
     * The same for a client with an id, which rules may speak of ({@link AccessRule#CLIENT_ID}).
     */
    default boolean allowed(Client client, Operation operation, ResourceType type, String name) {
        return allowed(client.principal(), client.host(), operation, type, name);
    }

    /**
     * Tells the operator that a client was refused what it asked for: the log names each client
     * once a minute.
     */
    default void refused(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        // A broker without a log has nobody to tell.
    }

    /** Whether a rule speaks of ids: what a client may do says nothing of others then. */
    default boolean knowsIds() {
        return false;
    }

    /** Who asks. */
    interface Client {
        Principal principal();

        /** The peer's address. */
        String host();

        /** Its id, unique in its tenant. */
        String id();
    }

    /**
     * Goes up whenever an answer of {@link #allowed} may have changed. An answer that was got after
     * the version was read holds for as long as the version stays the same. One volatile read.
     */
    long version();

    /**
     * Tells {@code listener} of users that follow who were removed or got another credential:
     * connections that act for them are to be ended. A connection whose authentication has not
     * completed needs no ending.
     */
    Registration onRevoked(RevocationListener listener);

    /** Hears of users who must show again who they are. */
    @FunctionalInterface
    interface RevocationListener {
        /**
         * Told on the metadata thread; must not block.
         *
         * @param principals as {@link #authenticate} gave them; not empty
         */
        void revoked(Set<Principal> principals);
    }

    /** Told once. */
    @FunctionalInterface
    interface AuthenticationCallback {
        /** Exactly one of the two is not null. */
        void completed(@Nullable Admission admission, @Nullable Refusal refusal);
    }
}
