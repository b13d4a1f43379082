// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Signal;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Names all sessions of a broker node on a new stream. Idle sessions take turns, so that one with a
 * request need not wait until the active node has accepted a whole fleet. Confined to the stream's
 * event loop.
 */
final class SessionListing {
    /** The first rounds are small, because the requests that have waited arrive beside them. */
    private static final int FIRST_ROUND_SESSIONS = 8;

    static final int MAX_ROUND_SESSIONS = 512;

    private final NodeStream stream;
    private final ArrayDeque<BorrowedSession> waiting;
    private int roundSessions = FIRST_ROUND_SESSIONS;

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

    /**
     * Starts a round. Sessions that were named one by one would each cost a write to the socket.
     */
    private void advance() {
        if (waiting.isEmpty()) {
            stream.send(Signal.LISTED);
            return;
        }
        int count = Math.min(roundSessions, waiting.size());
        roundSessions = Math.min(roundSessions + roundSessions / 2, MAX_ROUND_SESSIONS);
        var unanswered = new AtomicInteger(count);
        Runnable answered =
                () -> {
                    if (unanswered.decrementAndGet() == 0 && !stream.isClosed()) {
                        stream.loop().execute(this::advance);
                    }
                };
        for (int i = 0; i < count; i++) {
            BorrowedSession session = waiting.remove();
            if (!session.execute(() -> session.list(answered))) {
                answered.run();
            }
        }
    }
}
