// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.spi.Registration;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.testing.stubs.SecurityStub;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/** A publishing client for which every operation is allowed. */
final class Anybody implements PublishingClient, SecurityStub {
    private final PublishSequence sequence = new PublishSequence();

    @Override
    public PublishSequence sequence() {
        return sequence;
    }

    @Override
    public Principal principal() {
        return Principal.ANONYMOUS;
    }

    @Override
    public String host() {
        return "";
    }

    @Override
    public String id() {
        return "";
    }

    @Override
    public byte @Nullable [] origin() {
        return null;
    }

    @Override
    public void stalled() {
        // it goes on: what it publishes waits
    }

    @Override
    public void resumed() {
        // as above
    }

    @Override
    public void authenticate(
            Credentials credentials, Executor executor, AuthenticationCallback callback) {
        throw new UnsupportedOperationException("nobody connects");
    }

    @Override
    public boolean allowed(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        return true;
    }

    @Override
    public long version() {
        return 0;
    }

    @Override
    public Registration onRevoked(RevocationListener listener) {
        return () -> {};
    }
}
