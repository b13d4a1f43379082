// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.ConnectionLoop;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Gives access to the connected clients, each on its own event loop.
 *
 * @param loops supplies the current event loops
 */
public record Clients(Supplier<Collection<ConnectionLoop>> loops) {
    /**
     * Runs a callback for every open connection and blocks for the results. The callback may close
     * it.
     */
    public <T> List<T> gather(BiConsumer<AmqpConnection, List<T>> what) {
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
