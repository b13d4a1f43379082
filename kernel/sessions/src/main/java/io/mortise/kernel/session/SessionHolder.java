// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** A connected session as the registry sees it. It runs on this node or on a broker node. */
interface SessionHolder {
    /** Returns true if the session is persistent. Thread-safe. */
    boolean keepsPosition();

    /** Closes the connection, which then releases the session. Called on its event loop. */
    void fail(Refusal reason);

    /**
     * Returns the session's user, subscriptions and messages in flight, and its positions where it
     * is behind. The result is null unless it delivers messages. Thread-safe.
     */
    CompletableFuture<@Nullable StoredSession> snapshot();
}
