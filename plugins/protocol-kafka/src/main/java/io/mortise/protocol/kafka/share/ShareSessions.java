// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.protocol.kafka.session.KafkaConnection;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The share sessions of all connections. A session belongs to the connection that began it and ends
 * with it. Each method is called on the event loop of its connection.
 */
public final class ShareSessions {
    /** The epoch of a request that begins a session. */
    public static final int FIRST_EPOCH = 0;

    /** The epoch of a request that closes a session. */
    public static final int LAST_EPOCH = -1;

    private record Member(String group, String id) {}

    private final Map<KafkaConnection, Map<Member, ShareSession>> byConnection =
            new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final int most;

    /**
     * Creates an empty set of sessions.
     *
     * @param most the maximum number of sessions
     */
    public ShareSessions(int most) {
        this.most = most;
    }

    /** Opens or restarts a member's session. Returns null if the session limit is reached. */
    public @Nullable ShareSession begin(KafkaConnection connection, String group, String member) {
        ShareSession session = find(connection, group, member);
        if (session == null) {
            if (count.incrementAndGet() > most) {
                count.decrementAndGet();
                return null;
            }
            session = new ShareSession(group, connection.loop());
            add(connection, new Member(group, member), session);
        }
        session.restart();
        return session;
    }

    private void add(KafkaConnection connection, Member member, ShareSession session) {
        boolean first = byConnection.putIfAbsent(connection, new HashMap<>()) == null;
        Objects.requireNonNull(byConnection.get(connection)).put(member, session);
        if (first) {
            connection.connection().channel().closeFuture().addListener(_ -> closed(connection));
        }
    }

    private void closed(KafkaConnection connection) {
        Map<Member, ShareSession> sessions = byConnection.remove(connection);
        if (sessions != null) {
            count.addAndGet(-sessions.size());
            sessions.values().forEach(ShareSession::close);
        }
    }

    /** Returns a member's session, or null. */
    public @Nullable ShareSession find(KafkaConnection connection, String group, String member) {
        return byConnection.getOrDefault(connection, Map.of()).get(new Member(group, member));
    }

    /**
     * Ends a member's session. Its remaining records are released when {@code settled} completes.
     */
    public void end(
            KafkaConnection connection, String group, String member, CompletionStage<?> settled) {
        Map<Member, ShareSession> sessions = byConnection.get(connection);
        ShareSession session = sessions == null ? null : sessions.remove(new Member(group, member));
        if (session != null) {
            count.decrementAndGet();
            settled.thenRun(session::close);
        }
    }
}
