// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.ConnectionLoop;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The clients that are connected; each is looked at on its own event loop.
 *
 * @param loops those that there are now
 */
public record Clients(Supplier<Collection<ConnectionLoop>> loops) {
    /** Collects what every open connection adds, which may close it; blocks. */
    public <T> List<T> gather(BiConsumer<ClientConnection, List<T>> what) {
        List<CompletableFuture<List<T>>> parts = new ArrayList<>();
        for (ConnectionLoop loop : loops.get()) {
            CompletableFuture<List<T>> part = new CompletableFuture<>();
            parts.add(part);
            loop.executor()
                    .execute(
                            () -> {
                                loop.publishCounts();
                                List<T> found = new ArrayList<>();
                                loop.forEach(
                                        connection -> {
                                            if (connection.isOpen()) {
                                                what.accept(connection, found);
                                            }
                                        });
                                part.complete(found);
                            });
        }
        List<T> all = new ArrayList<>();
        parts.forEach(part -> all.addAll(part.join()));
        return all;
    }
}
