// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A base for a fake {@link UserStore} with one tenant and one writer. */
public interface UserStoreStub extends UserStore {
    @Override
    default @Nullable StoredUser find(String name) {
        return find(TenantId.DEFAULT, name);
    }

    @Override
    default CompletionStage<Void> update(
            TenantId tenant, String name, UnaryOperator<@Nullable StoredCredential> change) {
        // This default assumes a single writer. The kernel's implementation is atomic.
        return CompletableFuture.completedFuture(find(tenant, name))
                .thenCompose(
                        user -> {
                            StoredCredential next =
                                    change.apply(
                                            user == null
                                                    ? null
                                                    : StoredCredential.parse(user.credential()));
                            if (next != null) {
                                return put(new StoredUser(tenant, name, next.text()));
                            }
                            return user == null
                                    ? CompletableFuture.completedFuture(null)
                                    : remove(tenant, name);
                        });
    }
}
