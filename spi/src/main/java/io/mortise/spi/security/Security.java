// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The kernel's authentication and authorization services for protocol plugins. Methods may be
 * called from any thread.
 */
@ProviderType
public interface Security {
    /**
     * Authenticates a client. Hashing and I/O do not run on the caller's thread.
     *
     * <p>The result is current when the callback receives it: if the user is revoked in the
     * meantime, the credentials are checked again. If the broker admits clients without credentials
     * and has neither users nor external logins, it also admits a client with an unknown user name,
     * as {@link Principal#ANONYMOUS}. After many refusals for one address, further refusals may be
     * delayed by a few seconds.
     *
     * @param executor runs the callback; usually the connection's event loop
     */
    void authenticate(Credentials credentials, Executor executor, AuthenticationCallback callback);

    /**
     * Authenticates a client like the overload without {@code gone}, but skips the work if the
     * client has disconnected in the meantime.
     *
     * @param gone returns true if the client has disconnected. It may be called from any thread
     */
    void authenticate(
            Credentials credentials,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback);

    /**
     * Authenticates a client like the overload without {@code origin}, and tells the authenticators
     * its listener and certificate.
     */
    void authenticate(
            Credentials credentials,
            ClientOrigin origin,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback);

    /**
     * Authenticates a user by name alone, because the name comes from a client certificate that the
     * listener trusts. The callback is called as for {@link #authenticate}.
     */
    void identify(String name, Executor executor, AuthenticationCallback callback);

    /**
     * Authenticates a client by the {@code certificateLogin} of its connection. The user need not
     * be stored. The callback is called as for {@link #authenticate}, and never with an anonymous
     * principal.
     *
     * @param client describes the client for the log; its user name and password are ignored
     */
    void identify(
            CertificateLogin login,
            Credentials client,
            Executor executor,
            AuthenticationCallback callback);

    /** Returns true if a {@link BearerAuthenticator} is running. */
    boolean acceptsTokens();

    /** Returns true if a {@link ProofAuthenticator} is running. */
    boolean acceptsProofs();

    /**
     * Begins a SCRAM login. Does not block.
     *
     * @param claimed credentials with the user name and no password
     * @return the login, or null if {@link #acceptsProofs} is false
     */
    @Nullable ScramLogin scram(Credentials claimed, ScramMechanism mechanism);

    /**
     * Authenticates a client that has signed a request with its user's {@linkplain
     * StoredCredential#signingSecret signing secret}. The callback is called as for {@link
     * #authenticate}, and unknown user names are treated in the same way. Further requests on the
     * connection only need to be checked with {@link #signingKey}.
     *
     * @param claimed credentials with the user name and no password
     * @param signature the HMAC-SHA1 of {@code signed}, keyed with the UTF-8 bytes of the secret.
     *     Both arrays are lent until the callback is called
     */
    void verify(
            Credentials claimed,
            byte[] signature,
            byte[] signed,
            Executor executor,
            AuthenticationCallback callback);

    /**
     * Returns the signing key of a user that {@link #verify} has authenticated. For any other
     * principal, the key verifies no signature.
     */
    SigningKey signingKey(Principal principal);

    /**
     * Returns true if the access rules allow {@code principal} to perform the operation. This reads
     * the node's image of the metadata and does not block.
     *
     * <p>Deny rules take precedence. A request that matches no rule is denied, except that
     * everything is allowed while the broker has no user, rule or external login.
     *
     * @param name the name of the resource. For an address within a topic, this is the whole
     *     address with {@code /} between the segments
     */
    boolean allowed(
            Principal principal, String host, Operation operation, ResourceType type, String name);

    /**
     * Returns true if the access rules allow the operation for a client that has an id, to which
     * rules can refer with {@link AccessRule#CLIENT_ID}.
     */
    boolean allowed(Client client, Operation operation, ResourceType type, String name);

    /**
     * Returns a test for the names on which a rule explicitly denies an operation. Use it where the
     * right to one resource gives access to another, such as a queue to the messages of a topic:
     * the second needs no rule that allows, but a denial still wins. A denial of reading a topic
     * extends to RocketMQ's retry and dead-letter topics, unless a rule allows them by name. A
     * denial of the topic {@code mqtt} extends to the addresses whose first level names no topic.
     *
     * <p>The test is thread-safe, and valid as long as {@link #version} is unchanged. Creating it
     * compiles the principal's denials, so keep it.
     *
     * @param counted selects the deny rules that count
     * @return null if no such rule applies to the principal
     */
    @Nullable Predicate<String> denials(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            Predicate<AccessRule> counted);

    /**
     * Returns a test for the record keys whose addresses in a topic are denied, as {@code
     * factory/+/set} denies the key {@code press/set} in {@code factory}. A protocol that addresses
     * whole topics needs this in addition to {@link #allowed}: it refuses to read a topic with a
     * denied part, and tests the key of each record that it writes.
     *
     * <p>This is fast enough for each request. The test is thread-safe, and valid as long as {@link
     * #version} is unchanged.
     *
     * @param operation {@code READ} or {@code WRITE}
     * @return null if no rule can deny a part of the topic
     */
    @Nullable Predicate<byte[]> deniedKeys(
            Principal principal, String host, Operation operation, String topic);

    /**
     * Returns true if one of the selected allow rules matches a request, or if the principal needs
     * no rule. Deny rules are ignored, so the caller also checks {@link #denials}. Each call
     * compiles the principal's rules: do not call it per message.
     *
     * @param counted selects the allow rules that count
     */
    boolean granted(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            String name,
            Predicate<AccessRule> counted);

    /**
     * Logs for the operator that a client's request was denied. Each client is logged at most once
     * per minute.
     */
    void refused(
            Principal principal, String host, Operation operation, ResourceType type, String name);

    /**
     * Returns true if any rule refers to client ids. In that case, an authorization result for one
     * client does not apply to other clients.
     */
    boolean knowsIds();

    /** A client whose request is being authorized. */
    interface Client {
        Principal principal();

        /** Returns the peer's address. */
        String host();

        /** Returns the client id, which is unique within the tenant. */
        String id();
    }

    /**
     * Returns a version that increases whenever a result of {@link #allowed} may have changed. A
     * result that was obtained after reading the version is valid as long as the version is
     * unchanged. This costs one volatile read.
     */
    long version();

    /**
     * Registers a listener for users who, from now on, are removed or have their credential
     * changed. The protocol must close the connections of these users. It need not close a
     * connection whose authentication has not completed.
     */
    Registration onRevoked(RevocationListener listener);

    /** A listener for users who must authenticate again. */
    @FunctionalInterface
    interface RevocationListener {
        /**
         * Called on the metadata thread when users are revoked. Must not block.
         *
         * @param principals the revoked principals, as {@link #authenticate} reported them; never
         *     empty
         */
        void revoked(Set<Principal> principals);
    }

    /** A callback for the result of an authentication. */
    @FunctionalInterface
    interface AuthenticationCallback {
        /** Called once with the result. Exactly one of the arguments is non-null. */
        void completed(@Nullable Admission admission, @Nullable Refusal refusal);
    }
}
