// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.ScramLogin;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.Security;
import io.mortise.spi.security.SigningKey;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A base for a fake {@link Security} that decides only by passwords and {@code allowed}. */
public interface SecurityStub extends Security {
    @Override
    default void authenticate(
            Credentials credentials,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        authenticate(credentials, executor, callback);
    }

    @Override
    default void authenticate(
            Credentials credentials,
            ClientOrigin origin,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        authenticate(credentials, gone, executor, callback);
    }

    @Override
    default void identify(String name, Executor executor, AuthenticationCallback callback) {
        Refusal refusal = new Refusal(Reason.UNSUPPORTED, "this broker has no users");
        executor.execute(() -> callback.completed(null, refusal));
    }

    @Override
    default void identify(
            CertificateLogin login,
            Credentials client,
            Executor executor,
            AuthenticationCallback callback) {
        Refusal refusal = new Refusal(Reason.UNSUPPORTED, "this broker has no certificate logins");
        executor.execute(() -> callback.completed(null, refusal));
    }

    @Override
    default boolean acceptsTokens() {
        return false;
    }

    @Override
    default boolean acceptsProofs() {
        return false;
    }

    @Override
    default @Nullable ScramLogin scram(Credentials claimed, ScramMechanism mechanism) {
        return null;
    }

    @Override
    default void verify(
            Credentials claimed,
            byte[] signature,
            byte[] signed,
            Executor executor,
            AuthenticationCallback callback) {
        Refusal refusal =
                new Refusal(Reason.UNSUPPORTED, "this broker does not support signing secrets");
        executor.execute(() -> callback.completed(null, refusal));
    }

    @Override
    default SigningKey signingKey(Principal principal) {
        return (_, _) -> false;
    }

    @Override
    default boolean allowed(Client client, Operation operation, ResourceType type, String name) {
        return allowed(client.principal(), client.host(), operation, type, name);
    }

    @Override
    default @Nullable Predicate<String> denials(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            Predicate<AccessRule> counted) {
        return null;
    }

    @Override
    default @Nullable Predicate<byte[]> deniedKeys(
            Principal principal, String host, Operation operation, String topic) {
        return null;
    }

    @Override
    default boolean granted(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            String name,
            Predicate<AccessRule> counted) {
        return allowed(principal, host, operation, type, name);
    }

    @Override
    default void refused(
            Principal principal,
            String host,
            Operation operation,
            ResourceType type,
            String name) {}

    @Override
    default boolean knowsIds() {
        return false;
    }
}
