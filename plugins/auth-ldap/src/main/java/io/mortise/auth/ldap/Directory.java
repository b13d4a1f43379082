// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import static java.util.Objects.requireNonNull;

import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs requests on one of the directory's servers, and reuses their connections. It stays with a
 * server until that one fails. The kernel limits the concurrent requests, and thereby the number of
 * connections. Thread-safe.
 */
final class Directory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Directory.class);

    /** Firewalls silently drop connections that are idle for long, which would cost a timeout. */
    private static final long MAX_IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Operations on one connection. They may be repeated on another one. */
    interface Request<T> {
        T run(Session session) throws LDAPException;
    }

    private record IdleSession(Session session, Server server, long sinceNanos) {}

    private final List<Server> servers;
    private final @Nullable ServiceAccount account;
    private final Clock clock;
    private final Deque<IdleSession> idle = new ArrayDeque<>();
    private final Map<Server, Long> warnedNanos = new HashMap<>();
    private volatile int current;

    Directory(List<Server> servers, @Nullable ServiceAccount account, Clock clock) {
        this.servers = servers;
        this.account = account;
        this.clock = clock;
    }

    /**
     * Runs a request on the first server that can answer it.
     *
     * @throws IOException if none can
     */
    <T> T run(Request<T> request) throws IOException {
        int first = current;
        LDAPException failure = null;
        for (int i = 0; i < servers.size(); i++) {
            int index = (first + i) % servers.size();
            try {
                T result = runOn(servers.get(index), request);
                if (index != first) {
                    current = index;
                }
                return result;
            } catch (LDAPException e) {
                warn(servers.get(index), e);
                failure = e;
            }
        }
        throw new IOException(
                "no LDAP server can answer: " + requireNonNull(failure).getMessage(), failure);
    }

    private <T> T runOn(Server server, Request<T> request) throws LDAPException {
        Session reused = takeIdle(server);
        if (reused != null) {
            try {
                return runAndRelease(reused, server, request);
            } catch (LDAPException e) {
                // The server may have closed the idle connection, so a new one is worth trying.
                if (e.getResultCode().equals(ResultCode.TIMEOUT)) {
                    throw e;
                }
            }
        }
        return runAndRelease(new Session(server.connect(), account), server, request);
    }

    private <T> T runAndRelease(Session session, Server server, Request<T> request)
            throws LDAPException {
        boolean usable = false;
        try {
            T result = request.run(session);
            usable = true;
            return result;
        } finally {
            if (usable) {
                addIdle(new IdleSession(session, server, clock.nanoTime()));
            } else {
                session.close();
            }
        }
    }

    /** Returns the newest idle session of a server, and closes the unsuitable ones before it. */
    private @Nullable Session takeIdle(Server server) {
        for (IdleSession next = pollIdle(); next != null; next = pollIdle()) {
            if (next.server.equals(server) && clock.nanoTime() - next.sinceNanos < MAX_IDLE_NANOS) {
                return next.session;
            }
            next.session.close();
        }
        return null;
    }

    private synchronized void addIdle(IdleSession session) {
        idle.addFirst(session);
    }

    private synchronized @Nullable IdleSession pollIdle() {
        return idle.pollFirst();
    }

    private synchronized void warn(Server server, LDAPException failure) {
        long now = clock.nanoTime();
        Long last = warnedNanos.get(server);
        if (last == null || now - last >= WARNING_PAUSE_NANOS) {
            warnedNanos.put(server, now);
            LOG.warn(
                    "LDAP server {} failed with '{}': {}. Further failures of this server are not"
                            + " logged for a minute.",
                    server.url(),
                    failure.getResultCode().getName(),
                    failure.getMessage());
        }
    }

    /** Closes the connections. No request may be running. */
    @Override
    public void close() {
        for (IdleSession next = pollIdle(); next != null; next = pollIdle()) {
            next.session.close();
        }
    }
}
