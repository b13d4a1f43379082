// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A client's call that runs in the background, because a client that is refused may retry without
 * end. Its thread is virtual, so that an interrupt also ends a blocking read from a socket.
 */
final class Attempt implements AutoCloseable {
    interface Action {
        void run() throws Exception;
    }

    private final Thread thread;
    private volatile boolean succeeded;
    private volatile @Nullable Exception failure;

    Attempt(Action action) {
        thread = Thread.ofVirtual().name("protocol-tck-attempt").unstarted(() -> run(action));
        thread.start();
    }

    private void run(Action action) {
        try {
            action.run();
            succeeded = true;
        } catch (Exception e) {
            failure = e;
        }
    }

    boolean isDone() {
        return !thread.isAlive();
    }

    /** Waits at most for the timeout, and returns true if the call has returned normally. */
    boolean succeedsWithin(Duration timeout) throws InterruptedException {
        thread.join(timeout);
        return succeeded;
    }

    /** Waits at most for the timeout, and fails unless the call has returned normally. */
    void assertSucceeds(String what, Duration timeout) throws InterruptedException {
        if (!succeedsWithin(timeout)) {
            throw new AssertionError(what + " did not succeed", failure);
        }
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        if (!thread.join(Duration.ofMinutes(1))) {
            throw new AssertionError("The client's call did not end when it was interrupted");
        }
    }
}
