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

/** Which clients are in which groups. Any thread. */
public final class Clients {
    private static final Logger LOG = LoggerFactory.getLogger(Clients.class);
    private static final int MAX_GROUPS_OF_CONNECTION = 10_000;

    /** The groups of each kind that a connection may join however full the heap is. */
    private static final int GROUPS_AT_FULL_HEAP = 32;

    /** As in RocketMQ; clients send a heartbeat every 30 seconds. */
    private static final long MAX_SILENT_MILLIS = 120_000;

    private final Services services;
    private final Memberships consumers = new Memberships();
    private final Memberships producers = new Memberships();
    private final Map<RemotingConnection, Map<GroupId, Registration>> checkers = new HashMap<>();

    /**
     * Members by group and by connection. Reads by group take no lock; all else that of the outer
     * object.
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
                        "a connection is in " + MAX_GROUPS_OF_CONNECTION + " groups at most");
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

    /** On the member's loop. A group is told when its members, or their topics, change. */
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

    /** Clients divide the queues by their ids, and cannot tell that they share one. */
    private void warnOfTwin(GroupId group, Member member) {
        for (Member other : consumers.of(group).values()) {
            if (!other.connection().equals(member.connection())
                    && other.clientId().equals(member.clientId())
                    && !member.broadcasting()) {
                LOG.warn(
                        "The consumers at {} and {} have one client id in RocketMQ's group '{}':"
                            + " both get the same messages. Give each an instanceName of its own",
                        other.connection().address(),
                        member.connection().address(),
                        group.name());
                return;
            }
        }
    }

    /**
     * Drops the consumers that heartbeats name no more. One that has stopped without saying so
     * would keep its queues for as long as other clients use its connection.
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

    /** On the member's loop. It is asked about its group's transactions from now on. */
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
                each.tell(
                        RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                        new byte[0],
                        "consumerGroup",
                        group.name());
            }
        }
    }

    /** In order of their ids. */
    public List<Member> consumers(GroupId group) {
        return sorted(consumers.of(group));
    }

    /** In order of their ids. */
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

    /** The producer of that client id that was heard of last, or null. */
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

    /** The member on that connection, or null. */
    public @Nullable Member consumer(GroupId group, RemotingConnection connection) {
        return consumers.of(group).get(connection);
    }

    /** The newest subscription to a topic that any member has, or null. */
    public @Nullable Subscription subscription(GroupId group, String topic) {
        return consumers.of(group).values().stream()
                .map(it -> it.subscriptions().get(topic))
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(Subscription::version))
                .orElse(null);
    }

    /** Empty before its first heartbeat. */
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
