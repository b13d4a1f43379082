// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node from its start to its stop. A cluster's member is reopened in between. */
public interface RunningNode extends AutoCloseable {
    /** Returns the node as it was opened last, which may be closed by now. */
    OpenNode current();

    /** Returns a stage that completes after {@link #close}, or fails if the node cannot run. */
    CompletionStage<Void> terminated();

    /** Stops the node and waits for that. */
    @Override
    void close();

    /** Runs a node that is opened only once. */
    static RunningNode of(OpenNode node) {
        var closed = new CompletableFuture<Void>();
        return new RunningNode() {
            @Override
            public OpenNode current() {
                return node;
            }

            @Override
            public CompletionStage<Void> terminated() {
                return closed;
            }

            @Override
            public void close() {
                node.close();
                closed.complete(null);
            }
        };
    }
}
