// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.SingleMessage;
import io.mortise.kernel.session.SessionContents.Unacknowledged;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Shows and deletes sessions for the administration. Any thread but an event loop; may block. */
public final class SessionDirectory {
    private final StateLog<StoredSession> log;
    private final SessionRegistry registry;
    private final Topics topics;
    private final Clock clock;

    SessionDirectory(SessionRegistry registry, DeliveryServices services) {
        this.registry = registry;
        this.log = registry.log();
        this.topics = services.topics();
        this.clock = services.clock();
    }

    /**
     * A session.
     *
     * @param connected whether a client holds it now
     * @param sinceMillis when its client went, in milliseconds since 1970; -1 while it is connected
     * @param expirySeconds kept so long without a client; 0xFFFFFFFF for ever
     * @param inFlight sent, and not acknowledged
     * @param behind records that it has yet to look at; no more of them are for it
     */
    public record SessionState(
            String clientId,
            String user,
            boolean connected,
            long sinceMillis,
            long expirySeconds,
            List<String> subscriptions,
            int inFlight,
            long behind) {
        public SessionState {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /** Shows the client ids of a tenant's sessions that outlive their connections, in no order. */
    public void eachClientId(TenantId tenant, Consumer<String> visitor) {
        String prefix = StateLog.key(tenant, "");
        Set<String> willsAlone = new HashSet<>();
        for (StateLog.Shard<StoredSession> shard : log.shards()) {
            log.each(
                    shard,
                    (key, stored) -> {
                        if (stored.endsWithConnection()) {
                            willsAlone.add(key);
                        }
                    });
        }
        log.eachKey(
                key -> {
                    if (key.startsWith(prefix) && !willsAlone.contains(key)) {
                        visitor.accept(StateLog.id(key));
                    }
                });
    }

    /** The session if it outlives its connections, or null. */
    public @Nullable SessionState find(TenantId tenant, String clientId) {
        String key = StateLog.key(tenant, clientId);
        OnlineSession online = registry.online(key);
        return log.with(
                key,
                stored ->
                        stored == null || stored.endsWithConnection()
                                ? null // its will is kept, no more
                                : state(clientId, stored, online));
    }

    /** What a session holds, also one that ends with its connection; nothing if there is none. */
    public SessionContents contents(TenantId tenant, String clientId) {
        String key = StateLog.key(tenant, clientId);
        SessionContents kept = log.with(key, this::contents);
        OnlineSession online = registry.online(key);
        if (online == null) {
            return kept;
        }
        try {
            return CompletableFuture.supplyAsync(
                            () -> online.closed() ? kept : contents(online, kept.will()),
                            online.request().loop())
                    .join();
        } catch (RejectedExecutionException loopEnded) {
            return kept;
        }
    }

    private SessionContents contents(@Nullable StoredSession stored) {
        if (stored == null) {
            return new SessionContents(List.of(), List.of(), null);
        }
        List<Unacknowledged> inFlight = new ArrayList<>();
        stored.outbound.forEach(
                (id, it) ->
                        inFlight.add(shown(id, it.state(), it.qos(), it.partition(), it.place())));
        Will will =
                stored.will == null
                        ? null
                        : new Will(
                                SingleMessage.decode(
                                        Unpooled.wrappedBuffer(stored.will), clock.wallMillis()),
                                stored.willDelaySeconds);
        return new SessionContents(List.copyOf(stored.subscriptions.values()), inFlight, will);
    }

    /** On the session's loop. */
    private SessionContents contents(OnlineSession online, @Nullable Will will) {
        List<Unacknowledged> inFlight = new ArrayList<>();
        online.inFlight()
                .each(
                        (id, state, qos, partition, place) ->
                                inFlight.add(shown(id, state, qos, partition, place)));
        return new SessionContents(online.subscribedTo(), inFlight, will);
    }

    private Unacknowledged shown(
            int id, byte state, int qos, @Nullable PartitionKey partition, LogPosition place) {
        Topic topic = partition == null ? null : topics.find(partition.topic());
        SessionContents.State how = SessionContents.State.of(state);
        return partition == null || topic == null
                ? new Unacknowledged(id, qos, how, null, -1, -1)
                : new Unacknowledged(
                        id, qos, how, topic.name(), partition.index(), place.recordOffset());
    }

    /**
     * Ends a session as its expiry would, and its connection first. Returns once that is durable.
     *
     * @throws java.util.concurrent.CompletionException around a {@link RefusedException}
     */
    public void delete(TenantId tenant, String clientId) {
        registry.delete(StateLog.key(tenant, clientId)).toCompletableFuture().join();
    }

    private SessionState state(
            String clientId, StoredSession stored, @Nullable OnlineSession online) {
        boolean connected = stored.disconnectedAtMillis == StoredSession.CONNECTED;
        return new SessionState(
                clientId,
                stored.principal.anonymous() ? "" : stored.principal.name(),
                connected,
                stored.disconnectedAtMillis,
                stored.expirySeconds,
                List.copyOf(stored.subscriptions.keySet()),
                // Read off its loop: one int, at worst a moment old, spares a list a hand-off a
                // row.
                online == null ? stored.outbound.size() : online.inFlight().size(),
                behind(stored));
    }

    private long behind(StoredSession stored) {
        long behind = 0;
        for (Map.Entry<PartitionKey, StoredSession.Position> each : stored.positions.entrySet()) {
            Partition partition = partition(each.getKey());
            long offset = each.getValue().offset;
            if (partition != null && offset != StoredSession.UNSETTLED) {
                long from = Math.max(offset, partition.logStartOffset());
                long finished = each.getValue().finished.tailSet(LogPosition.at(from)).size();
                behind += Math.max(0, partition.highWatermark() - from - finished);
            }
        }
        return behind;
    }

    private @Nullable Partition partition(PartitionKey key) {
        Topic topic = topics.find(key.topic());
        return topic == null || key.index() >= topic.partitionCount()
                ? null
                : topic.partition(key.index());
    }
}
