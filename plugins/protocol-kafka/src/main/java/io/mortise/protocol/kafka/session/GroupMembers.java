// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Suspends the fetches of a consumer from the denial of its group until its next heartbeat, which
 * ends its assignment.
 *
 * <p>A fetch names no group, and arrives on another connection than the heartbeats. Connections are
 * therefore matched by user, host and client id. Another consumer that shares all three is delayed
 * too, and loses nothing. Thread-safe.
 */
public final class GroupMembers {
    /** Bounds the delay that a member without heartbeats causes for other consumers. */
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Identifies a consumer across its connections. */
    record Client(Principal principal, String host, String clientId) {
        static Client of(Request<?> request) {
            Identity identity = request.connection().identity();
            return new Client(identity.principal(), identity.host(), request.header().clientId());
        }
    }

    private record Heartbeat(String group, long nanos) {}

    private final Map<Client, Map<Tracker, Heartbeat>> members = new ConcurrentHashMap<>();
    private final Clock clock;

    public GroupMembers(Clock clock) {
        this.clock = clock;
    }

    /** Creates the tracker of a new connection. */
    public Tracker newTracker() {
        return new Tracker();
    }

    /** Tracks the membership of one connection. Confined to its event loop. */
    public final class Tracker {
        private @Nullable Client registered;
        private long allowedRulesVersion = -1;

        private Tracker() {}

        void onRequest(Request<?> request) {
            switch (request.message()) {
                case SyncGroupRequestData it -> renew(request, it.groupId());
                case HeartbeatRequestData it -> renew(request, it.groupId());
                case ConsumerGroupHeartbeatRequestData it -> renew(request, it.groupId());
                case StreamsGroupHeartbeatRequestData it -> renew(request, it.groupId());
                default -> {}
            }
        }

        private void renew(Request<?> request, String group) {
            Client client = Client.of(request);
            boolean allowed = mayRead(request, group);
            if (!allowed || !client.equals(registered)) {
                close();
            }
            if (!allowed) {
                return;
            }
            registered = client;
            var heartbeat = new Heartbeat(group, clock.nanoTime());
            members.compute(
                    client,
                    (_, known) -> {
                        Map<Tracker, Heartbeat> all =
                                known == null ? new ConcurrentHashMap<>() : known;
                        all.put(this, heartbeat);
                        return all;
                    });
        }

        /** Returns true if a fetch must return no records for now. */
        public boolean suspends(Request<?> fetch) {
            long version = fetch.connection().identity().rulesVersion();
            if (version == allowedRulesVersion) {
                return false;
            }
            long now = clock.nanoTime();
            for (Heartbeat last : members.getOrDefault(Client.of(fetch), Map.of()).values()) {
                if (now - last.nanos() < MAX_SILENCE_NANOS && !mayRead(fetch, last.group())) {
                    return true;
                }
            }
            allowedRulesVersion = version;
            return false;
        }

        void close() {
            if (registered != null) {
                members.computeIfPresent(
                        registered,
                        (_, all) -> {
                            all.remove(this);
                            return all.isEmpty() ? null : all;
                        });
                registered = null;
            }
        }
    }

    private static boolean mayRead(Request<?> request, String group) {
        return request.connection().identity().may(Operation.READ, ResourceType.GROUP, group);
    }
}
