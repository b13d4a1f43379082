// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.session.LendingFrames.Unstored;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.Request;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The broker nodes that may hold sessions. After a failover, it keeps the registry from treating a
 * connected session as disconnected until each node has listed those that it holds, or has lost its
 * lease. Thread-safe.
 */
final class Borrowers {
    /**
     * One broker node.
     *
     * @param listed completes when the node's sessions are known
     * @param unstored sends a message that is not stored
     */
    record Node(CompletableFuture<?> listed, Consumer<Request> unstored) {}

    private final Set<Node> borrowers = ConcurrentHashMap.newKeySet();

    /** Closed while lists are awaited. */
    private final TaskGate lists = new TaskGate();

    Registration add(Node node) {
        borrowers.add(node);
        return () -> borrowers.remove(node);
    }

    /** Runs {@code takeOver} on the calling executor as soon as all holders are known. */
    void start(Executor background, Runnable takeOver) {
        if (borrowers.isEmpty()) {
            takeOver.run();
            return;
        }
        lists.close();
        var _ =
                CompletableFuture.allOf(
                                borrowers.stream()
                                        .map(Node::listed)
                                        .toArray(CompletableFuture<?>[]::new))
                        .thenRun(
                                () ->
                                        background.execute(
                                                () -> {
                                                    takeOver.run();
                                                    lists.open();
                                                }));
    }

    boolean isEmpty() {
        return borrowers.isEmpty();
    }

    boolean knowsAllHolders() {
        return lists.isOpen();
    }

    /** Runs a task that does not block, at once or on another thread. */
    void whenHoldersAreKnown(Runnable task) {
        lists.pass(task);
    }

    void deliverUnstored(TenantId tenant, ByteBuf single) {
        if (!borrowers.isEmpty()) {
            Encoded body = Encoded.request(new Unstored(tenant, single));
            borrowers.forEach(it -> it.unstored().accept(body));
        }
    }
}
