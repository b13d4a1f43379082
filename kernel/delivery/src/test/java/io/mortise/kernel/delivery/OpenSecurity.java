// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.Registration;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.testing.stubs.SecurityStub;

import java.util.concurrent.Executor;

/** Lets everybody do everything. */
public final class OpenSecurity implements SecurityStub {
    @Override
    public void authenticate(
            Credentials credentials, Executor executor, AuthenticationCallback callback) {
        Admission anybody = new Admission(Principal.ANONYMOUS, Admission.UNLIMITED);
        executor.execute(() -> callback.completed(anybody, null));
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
