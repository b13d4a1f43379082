// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import io.mortise.protocol.rocketmq.codec.RequestCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.HalfMessages;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.core.Subscription;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ConnectedClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tracks the producer and consumer group memberships of remoting clients. Thread-safe. */
public final class Clients {
    private static final Logger LOG = LoggerFactory.getLogger(Clients.class);
    private static final int MAX_GROUPS_OF_CONNECTION = 10_000;

    /**
     * The number of producer groups, and of consumer groups, that a connection may join even when
     * the heap is full.
     */
    private static final int GROUPS_AT_FULL_HEAP = 32;

    /** The heartbeat timeout, as in RocketMQ. Clients send a heartbeat every 30 seconds. */
    private static final long MAX_SILENT_MILLIS = 120_000;

    private final Services services;
    private final Memberships consumers = new Memberships();
    private final Memberships producers = new Memberships();
    private final Map<RemotingConnection, Map<GroupId, Registration>> checkers = new HashMap<>();

    /**
     * Members indexed by group and by connection. Reads by group need no lock; all other access
     * holds the lock of the enclosing object.
     */
    private final class Memberships {
        final Map<GroupId, Map<RemotingConnection, Member>> byGroup = new ConcurrentHashMap<>();
        final Map<RemotingConnection, Map<GroupId, Member>> byConnection = new HashMap<>();

        @Nullable Member put(GroupId group, Member member) {
            Map<GroupId, Member> own =
                    byConnection.computeIfAbsent(member.connection(), _ -> new HashMap<>());
            if (own.size() >= MAX_GROUPS_OF_CONNECTION && !own.containsKey(group)) {
                throw new RefusedException(
                        Reason.QUOTA_EXCEEDED,
                        "a connection can join at most " + MAX_GROUPS_OF_CONNECTION + " groups");
            }
            if (own.size() >= GROUPS_AT_FULL_HEAP && !own.containsKey(group)) {
                services.admit("another group of this connection");
            }
            own.put(group, member);
            return byGroup.computeIfAbsent(group, _ -> new ConcurrentHashMap<>())
                    .put(member.connection(), member);
        }

        boolean remove(GroupId group, RemotingConnection connection) {
            if (!of(connection).containsKey(group)) {
                return false;
            }
            byConnection.get(connection).remove(group);
            byConnection.remove(connection, Map.of());
            byGroup.get(group).remove(connection);
            byGroup.remove(group, Map.of());
            return true;
        }

        Map<GroupId, Member> of(RemotingConnection connection) {
            return byConnection.getOrDefault(connection, Map.of());
        }

        Map<RemotingConnection, Member> of(GroupId group) {
            return byGroup.getOrDefault(group, Map.of());
        }
    }

    public Clients(Services services) {
        this.services = services;
    }

    /**
     * Adds or updates a consumer, and notifies the group if its members or their topics changed.
     * Must be called on the member's event loop.
     */
    public synchronized void consuming(GroupId group, Member member) {
        if (!member.connection().ending()) {
            Member before = consumers.put(group, member);
            if (before == null) {
                warnOfTwin(group, member);
            }
            if (before == null
                    || !before.subscriptions().keySet().equals(member.subscriptions().keySet())) {
                changed(group);
            }
        }
    }

    /**
     * Warns about a duplicate client id. Clients allocate queues by id and cannot detect duplicates
     * themselves.
     */
    private void warnOfTwin(GroupId group, Member member) {
        for (Member other : consumers.of(group).values()) {
            if (!other.connection().equals(member.connection())
                    && other.clientId().equals(member.clientId())
                    && !member.broadcasting()) {
                LOG.warn(
                        "The consumers at {} and {} have the same client id in RocketMQ group '{}',"
                            + " so both receive the same messages. Give each a unique instanceName",
                        other.connection().address(),
                        member.connection().address(),
                        group.name());
                return;
            }
        }
    }

    /**
     * Removes consumers that no recent heartbeat has listed. Otherwise a consumer that stopped
     * without unregistering would keep its queues for as long as other clients use its connection.
     */
    public synchronized void forgetSilentConsumers() {
        long oldest = services.clock().wallMillis() - MAX_SILENT_MILLIS;
        for (GroupId group : List.copyOf(consumers.byGroup.keySet())) {
            for (Member member : List.copyOf(consumers.of(group).values())) {
                if (member.seenMillis() < oldest) {
                    stoppedConsuming(group, member.connection());
                }
            }
        }
    }

    /**
     * Adds a producer and registers it for its group's transaction checks. Must be called on the
     * member's event loop.
     */
    public synchronized void producing(GroupId group, Member member, HalfMessages.Checker checker) {
        if (!member.connection().ending() && producers.put(group, member) == null) {
            checkers.computeIfAbsent(member.connection(), _ -> new HashMap<>())
                    .put(group, services.halfMessages().join(group, checker));
        }
    }

    public synchronized void stoppedConsuming(GroupId group, RemotingConnection connection) {
        if (consumers.remove(group, connection)) {
            changed(group);
        }
    }

    public synchronized void stoppedProducing(GroupId group, RemotingConnection connection) {
        if (producers.remove(group, connection)) {
            checkers.get(connection).remove(group).close();
        }
    }

    synchronized void left(RemotingConnection connection) {
        List.copyOf(consumers.of(connection).keySet())
                .forEach(it -> stoppedConsuming(it, connection));
        List.copyOf(producers.of(connection).keySet())
                .forEach(it -> stoppedProducing(it, connection));
        checkers.remove(connection);
    }

    private void changed(GroupId group) {
        if (services.groups().settings(group).notifyConsumerIdsChangedEnable()) {
            for (RemotingConnection each : consumers.of(group).keySet()) {
                each.sendOneWay(
                        RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                        new byte[0],
                        "consumerGroup",
                        group.name());
            }
        }
    }

    /** Returns the group's consumers, sorted by client id. */
    public List<Member> consumers(GroupId group) {
        return sorted(consumers.of(group));
    }

    /** Returns the group's producers, sorted by client id. */
    public List<Member> producers(GroupId group) {
        return sorted(producers.of(group));
    }

    public boolean produces(GroupId group, RemotingConnection connection) {
        return producers.of(group).containsKey(connection);
    }

    private static List<Member> sorted(Map<RemotingConnection, Member> members) {
        return members.values().stream().sorted(Comparator.comparing(Member::clientId)).toList();
    }

    public List<GroupId> producerGroups(TenantId tenant) {
        return producers.byGroup.keySet().stream()
                .filter(it -> it.tenant().equals(tenant))
                .toList();
    }

    /** Returns the most recently seen producer with this client id, or null. */
    public @Nullable Member producer(TenantId tenant, String clientId) {
        Member last = null;
        for (GroupId group : producerGroups(tenant)) {
            for (Member each : producers.of(group).values()) {
                if (each.clientId().equals(clientId)
                        && (last == null || each.seenMillis() > last.seenMillis())) {
                    last = each;
                }
            }
        }
        return last;
    }

    /** Returns the group's consumer on this connection, or null. */
    public @Nullable Member consumer(GroupId group, RemotingConnection connection) {
        return consumers.of(group).get(connection);
    }

    /** Returns the newest subscription to a topic among the group's members, or null. */
    public @Nullable Subscription subscription(GroupId group, String topic) {
        return consumers.of(group).values().stream()
                .map(it -> it.subscriptions().get(topic))
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(Subscription::version))
                .orElse(null);
    }

    /** Returns the connection's client id, or an empty string before its first heartbeat. */
    synchronized String idOf(RemotingConnection connection) {
        return members(connection).map(Member::clientId).findAny().orElse("");
    }

    private Stream<Member> members(RemotingConnection connection) {
        return Stream.concat(
                consumers.of(connection).values().stream(),
                producers.of(connection).values().stream());
    }

    synchronized ConnectedClient.Activity activityOf(RemotingConnection connection) {
        List<ConnectedClient.Source> sources = new ArrayList<>();
        consumers
                .of(connection)
                .forEach(
                        (group, member) ->
                                member.subscriptions()
                                        .forEach(
                                                (topic, it) ->
                                                        sources.add(
                                                                new ConnectedClient.Source(
                                                                        topic,
                                                                        "group "
                                                                                + group.name()
                                                                                + ", "
                                                                                + it.type()
                                                                                + " "
                                                                                + it
                                                                                        .expression()))));
        Map<String, String> details = new LinkedHashMap<>();
        members(connection).findAny().ifPresent(it -> details.put("language", it.language()));
        details.put(
                "producer groups",
                producers.of(connection).keySet().stream()
                        .map(GroupId::name)
                        .sorted()
                        .collect(Collectors.joining(", ")));
        return new ConnectedClient.Activity(sources, 0, details, null);
    }
}
