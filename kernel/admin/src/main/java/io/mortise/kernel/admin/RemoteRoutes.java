// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.remote.TierService;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.Supplier;

/** {@code /remote}: the state, the synchronization and the check of the object store. */
public final class RemoteRoutes {
    private RemoteRoutes() {}

    /**
     * Adds the routes.
     *
     * @param service null if the broker has no object store
     */
    public static void add(
            AdminRouter router, @Nullable TierService service, Supplier<Object> status) {
        router.route(
                "GET",
                "/remote",
                Right.toBroker(Operation.DESCRIBE),
                _ -> {
                    require(service);
                    return status.get();
                });
        router.route(
                "POST",
                "/remote/sync",
                Right.toBroker(Operation.ALTER),
                call -> {
                    boolean takeOver = call.query("takeOver").flag("takeOver");
                    return Map.of(
                            "deletedObjects",
                            require(service).sync(takeOver).toCompletableFuture().join());
                });
        router.route(
                "POST",
                "/remote/check",
                Right.toBroker(Operation.ALTER),
                _ -> require(service).check());
    }

    private static TierService require(@Nullable TierService service) {
        if (service == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "this broker has no object store; add the section remoteStorage to"
                            + " mortise.yaml");
        }
        return service;
    }
}
