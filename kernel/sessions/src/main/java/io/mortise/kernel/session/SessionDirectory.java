// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.lookup.PendingMessages;
import io.mortise.kernel.delivery.lookup.PendingMessages.Query;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.session.SessionContents.Unacknowledged;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Inspects and deletes sessions for the administration API. Thread-safe. The methods may block and
 * must not be called on an event loop.
 */
public final class SessionDirectory {
    /** The maximum number of log bytes that are read to count one session's backlog. */
    private static final long BACKLOG_BUDGET_BYTES = 4 << 20;

    /** The maximum number of log bytes that are read to count the backlogs of several sessions. */
    private static final long PAGE_BUDGET_BYTES = 8 << 20;

    /**
     * The maximum number of log bytes that are read to find the sessions with pending messages in a
     * topic.
     */
    private static final long WAITING_BUDGET_BYTES = 256 << 20;

    private final DeliveryServices services;
    private final StateLog<StoredSession> log;
    private final SessionRegistry registry;
    private final Topics topics;
    private final Clock clock;

    SessionDirectory(SessionRegistry registry, DeliveryServices services) {
        this.services = services;
        this.registry = registry;
        this.log = registry.log();
        this.topics = services.topics();
        this.clock = services.clock();
    }

    /**
     * A summary of a session.
     *
     * @param connected whether a client is connected to it
     * @param sinceMillis the disconnect time in epoch milliseconds; -1 while connected
     * @param expirySeconds how long it is kept without a client; 0xFFFFFFFF means forever
     * @param inFlight the number of messages sent but not acknowledged
     * @param behind the number of messages waiting to be sent, excluding shared subscriptions
     * @param behindIsExact false if counting stopped early, so that {@code behind} is a lower bound
     */
    public record SessionState(
            String clientId,
            String user,
            boolean connected,
            long sinceMillis,
            long expirySeconds,
            List<String> subscriptions,
            int inFlight,
            long behind,
            boolean behindIsExact) {
        public SessionState {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /** Visits the client ids of a tenant's persistent sessions, in no particular order. */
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

    /**
     * Visits the users of all stored sessions and wills, possibly several times. The visitor must
     * be fast.
     *
     * @return false if some may have been missed
     */
    public boolean eachOwner(Consumer<Principal> visitor) {
        return log.eachState((_, stored) -> visitor.accept(stored.principal));
    }

    /** Returns the client ids of the sessions that have claimed a filter which passes a test. */
    public Set<String> claimHolders(TenantId tenant, Predicate<String> filter) {
        Set<String> clientIds = new HashSet<>();
        for (String key : registry.claims().holders(filter)) {
            if (key.startsWith(StateLog.key(tenant, ""))) {
                clientIds.add(StateLog.id(key));
            }
        }
        return clientIds;
    }

    /**
     * Returns a summary of a connected session that is not persistent, if it has an exclusive
     * claim, and otherwise null. Its backlog is not counted.
     */
    public @Nullable SessionState findTransientHolder(TenantId tenant, String clientId) {
        SessionHolder holder = registry.holder(StateLog.key(tenant, clientId));
        StoredSession online =
                holder == null || holder.keepsPosition() ? null : holder.snapshot().join();
        if (online == null) {
            return null;
        }
        SessionContents contents = contents(online);
        if (contents.subscriptions().stream().noneMatch(Subscription::exclusive)) {
            return null;
        }
        return new SessionState(
                clientId,
                online.principal.anonymous() ? "" : online.principal.name(),
                true,
                StoredSession.CONNECTED,
                0,
                contents.subscriptions().stream().map(it -> it.filter().text()).toList(),
                contents.inFlight().size(),
                0,
                false);
    }

    /** Returns a summary of a persistent session, or null if there is none. */
    public @Nullable SessionState find(TenantId tenant, String clientId) {
        return find(tenant, List.of(clientId), BACKLOG_BUDGET_BYTES).get(clientId);
    }

    /** Returns the summaries of those persistent sessions that exist, by client id. */
    public Map<String, SessionState> findAll(TenantId tenant, Collection<String> clientIds) {
        return find(tenant, clientIds, PAGE_BUDGET_BYTES);
    }

    private Map<String, SessionState> find(
            TenantId tenant, Collection<String> clientIds, long budgetBytes) {
        Map<String, Query> queries = new LinkedHashMap<>();
        Map<String, Integer> inFlight = new HashMap<>();
        for (String clientId : clientIds) {
            SessionBacklog backlog = backlog(StateLog.key(tenant, clientId));
            PositionTable table = backlog == null ? null : table(tenant, backlog);
            inFlight.put(clientId, backlog == null ? 0 : backlog.inFlightCount());
            if (backlog != null && table != null) {
                queries.put(clientId, backlog.query(table, services.security()));
            }
        }
        new PendingMessages(services, budgetBytes)
                .count(topics.all(tenant), List.copyOf(queries.values()), Long.MAX_VALUE);
        Map<String, SessionState> found = new HashMap<>();
        for (String clientId : clientIds) {
            String key = StateLog.key(tenant, clientId);
            Query pending = queries.get(clientId);
            SessionState state =
                    log.with(
                            key,
                            stored ->
                                    isPersistent(stored)
                                            ? state(
                                                    clientId,
                                                    stored,
                                                    inFlight.getOrDefault(clientId, 0),
                                                    pending)
                                            : null);
            if (state != null) {
                found.put(clientId, state);
            }
        }
        return found;
    }

    /** Returns true if the session is persistent. Other sessions store only their will. */
    static boolean isPersistent(@Nullable StoredSession stored) {
        return stored != null && !stored.endsWithConnection();
    }

    private @Nullable SessionBacklog backlog(String key) {
        SessionBacklog stored =
                log.with(
                        key,
                        session ->
                                isPersistent(session)
                                        ? new SessionBacklog(StateLog.id(key), session, false)
                                        : null);
        StoredSession online = stored == null ? null : snapshot(key);
        return online == null ? stored : new SessionBacklog(StateLog.id(key), online, true);
    }

    /** Returns null if the table cannot be read now. */
    private @Nullable PositionTable table(TenantId tenant, SessionBacklog backlog) {
        return registry.tables().load(tenant, backlog.tableId()).exceptionally(_ -> null).join();
    }

    /**
     * Returns the sorted client ids of at most {@code max} persistent sessions that would lose
     * messages if a topic were deleted. If the topic is too large to search completely, sessions
     * that might lose messages are included.
     */
    public List<String> waitingIn(Topic topic, int max) {
        String prefix = StateLog.key(topic.tenant(), "");
        var pending = new PendingMessages(services, WAITING_BUDGET_BYTES);
        Set<String> waiting = new TreeSet<>();
        log.eachKey(
                key -> {
                    SessionBacklog backlog =
                            waiting.size() < max && key.startsWith(prefix) ? backlog(key) : null;
                    if (backlog != null && waits(backlog, topic, pending)) {
                        waiting.add(StateLog.id(key));
                    }
                });
        return List.copyOf(waiting);
    }

    private boolean waits(SessionBacklog backlog, Topic topic, PendingMessages pending) {
        if (!backlog.subscribesTo(topic)) {
            return backlog.hasInFlight(topic);
        }
        PositionTable table = table(topic.tenant(), backlog);
        if (backlog.hasInFlight(topic) || table == null) {
            return true;
        }
        Query query = backlog.query(table, services.security());
        pending.count(List.of(topic), List.of(query), 1);
        return query.count() > 0 || !query.isExact();
    }

    private @Nullable StoredSession snapshot(String key) {
        SessionHolder holder = registry.holder(key);
        return holder == null ? null : holder.snapshot().join();
    }

    /**
     * Returns the contents of a session, persistent or not. They are empty if it does not exist.
     */
    public SessionContents contents(TenantId tenant, String clientId) {
        String key = StateLog.key(tenant, clientId);
        SessionContents kept = log.with(key, this::contents);
        StoredSession online = snapshot(key);
        SessionContents current = online == null ? kept : contents(online);
        return new SessionContents(current.subscriptions(), current.inFlight(), kept.will());
    }

    private SessionContents contents(@Nullable StoredSession stored) {
        if (stored == null) {
            return new SessionContents(List.of(), List.of(), null);
        }
        List<Unacknowledged> inFlight = new ArrayList<>();
        stored.outbound()
                .forEach(
                        (id, it) ->
                                inFlight.add(
                                        shown(
                                                id,
                                                it.state(),
                                                it.qos(),
                                                it.partition(),
                                                it.place())));
        Will will =
                stored.will == null
                        ? null
                        : new Will(
                                SingleMessage.decode(
                                        Unpooled.wrappedBuffer(stored.will), clock.wallMillis()),
                                stored.willDelaySeconds);
        return new SessionContents(List.copyOf(stored.subscriptions.values()), inFlight, will);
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
     * Closes a session's connection and deletes the session as if it had expired. Returns once the
     * deletion is durable.
     *
     * @throws java.util.concurrent.CompletionException with a {@link RefusedException} as its cause
     *     if the deletion fails
     */
    public void delete(TenantId tenant, String clientId) {
        registry.delete(StateLog.key(tenant, clientId), _ -> true).toCompletableFuture().join();
    }

    /** Returns the bounds that identify a session as it is now. */
    public SessionBounds boundsOf(TenantId tenant, String clientId) {
        var bounds = new SessionBounds(clock.wallMillis(), ConcurrentHashMap.newKeySet());
        boolean _ =
                log.with(StateLog.key(tenant, clientId), it -> it != null && bounds.include(it));
        return bounds;
    }

    /** Like {@link #delete}, but returns false instead if the bounds do not cover the session. */
    public boolean deleteWithin(TenantId tenant, String clientId, SessionBounds bounds) {
        String key = StateLog.key(tenant, clientId);
        Predicate<@Nullable StoredSession> covered = it -> it != null && bounds.covers(it);
        // The first test spares the connection of a session that stays.
        return log.with(key, covered::test)
                && registry.delete(key, covered).toCompletableFuture().join();
    }

    /**
     * Visits the client ids of the sessions that match a filter, in no particular order, and
     * returns the bounds of these sessions.
     */
    public SessionBounds eachMatching(
            TenantId tenant, SessionFilter filter, Consumer<String> visitor) {
        var bounds = new SessionBounds(clock.wallMillis(), ConcurrentHashMap.newKeySet());
        new FilteredDeletion(registry, tenant, filter, bounds.timeMillis(), bounds::include)
                .eachMatch(key -> visitor.accept(StateLog.id(key)));
        return bounds;
    }

    /**
     * Deletes the sessions that match a filter as {@link #delete} does, and returns their number.
     * Unless the filter includes connected sessions, one whose client returns meanwhile is kept.
     */
    public long deleteMatching(TenantId tenant, SessionFilter filter) {
        return new FilteredDeletion(registry, tenant, filter, clock.wallMillis(), _ -> true)
                .delete();
    }

    /**
     * Like {@link #deleteMatching}, but only the sessions that {@link #eachMatching} has visited.
     */
    public long deleteWithin(TenantId tenant, SessionFilter filter, SessionBounds bounds) {
        return new FilteredDeletion(registry, tenant, filter, bounds.timeMillis(), bounds::covers)
                .delete();
    }

    private SessionState state(
            String clientId, StoredSession stored, int inFlight, @Nullable Query pending) {
        boolean connected = stored.disconnectedAtMillis == StoredSession.CONNECTED;
        return new SessionState(
                clientId,
                stored.principal.anonymous() ? "" : stored.principal.name(),
                connected,
                stored.disconnectedAtMillis,
                stored.expirySeconds,
                List.copyOf(stored.subscriptions.keySet()),
                inFlight,
                pending == null ? 0 : pending.count(),
                pending != null && pending.isExact());
    }
}
