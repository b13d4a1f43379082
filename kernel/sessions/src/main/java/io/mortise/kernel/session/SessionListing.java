// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.Signal;

import java.util.ArrayDeque;
import java.util.Collection;

/**
 * Names all sessions of a broker node on a new stream. Idle sessions take turns, so that one with a
 * request need not wait until the active node has accepted a whole fleet. Confined to the stream's
 * event loop.
 */
final class SessionListing {
    static final int MAX_UNANSWERED = 512;

    private final NodeStream stream;
    private final ArrayDeque<BorrowedSession> waiting;
    private int unanswered;

    private SessionListing(NodeStream stream, Collection<BorrowedSession> sessions) {
        this.stream = stream;
        this.waiting = new ArrayDeque<>(sessions);
    }

    static void start(NodeStream stream, long activeTerm, Collection<BorrowedSession> sessions) {
        var listing = new SessionListing(stream, sessions);
        listing.waiting.forEach(it -> it.execute(() -> it.moveTo(stream, activeTerm)));
        // The list ends after the uplink has repeated the requests that open sessions.
        stream.loop().execute(listing::advance);
    }

    private void advance() {
        while (unanswered < MAX_UNANSWERED && !waiting.isEmpty() && !stream.isClosed()) {
            BorrowedSession session = waiting.remove();
            unanswered += session.execute(() -> session.list(this::answered)) ? 1 : 0;
        }
        if (unanswered == 0) {
            stream.send(Signal.LISTED);
        }
    }

    /** Thread-safe. */
    private void answered() {
        if (!stream.isClosed()) {
            stream.loop()
                    .execute(
                            () -> {
                                unanswered--;
                                advance();
                            });
        }
    }
}
