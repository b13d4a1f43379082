// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Groups;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.pop.PopQueues.Standing;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ConsumerGroupHolds;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Exposes RocketMQ consumer groups to Mortise's own administration interfaces. Thread-safe. */
public final class GroupViews implements ConsumerGroupHolds {
    private final Remoting remoting;
    private final Services services;

    public GroupViews(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
    }

    @Override
    public CompletionStage<Collection<String>> groupNames(TenantId tenant) {
        return completedFuture(services.groups().all(tenant).keySet());
    }

    @Override
    public CompletionStage<Group> group(TenantId tenant, String name) {
        return existing(tenant, name)
                .thenCompose(group -> positions(group).thenApply(it -> view(group, it)));
    }

    private Group view(GroupId group, List<Position> positions) {
        List<Member> members =
                remoting.consumers(group).stream()
                        .map(it -> new Member(it.clientId(), it.address()))
                        .toList();
        return new Group(
                group.name(), members.isEmpty() ? "Offline" : "Online", members, positions);
    }

    private CompletionStage<List<Position>> positions(GroupId group) {
        List<Topic> topics =
                services.offsets().all(group).keySet().stream()
                        .map(queue -> services.broker().topics().find(queue.topic()))
                        .filter(Objects::nonNull)
                        .distinct()
                        .sorted(Comparator.comparing(Topic::name))
                        .toList();
        Executor aside = services.context().scheduler()::execute;
        CompletionStage<List<Position>> all = completedFuture(new ArrayList<>());
        for (Topic topic : topics) {
            all =
                    all.thenCombine(
                            remoting.pop().standings(group, topic, aside),
                            (positions, standings) -> add(positions, topic, standings));
        }
        return all;
    }

    private static List<Position> add(
            List<Position> positions, Topic topic, Map<Integer, Standing> standings) {
        standings.forEach(
                (partition, it) -> {
                    if (it.offset() >= 0) {
                        positions.add(
                                new Position(
                                        topic.name(),
                                        partition,
                                        it.offset(),
                                        it.acknowledgedBeyond()));
                    }
                });
        return positions;
    }

    @Override
    public CompletionStage<Registration> holdCommits(TenantId tenant, String name) {
        return completedFuture(services.offsets().hold(new GroupId(tenant, name)));
    }

    @Override
    public CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions) {
        return offline(tenant, name)
                .thenCompose(
                        group -> {
                            List<CompletionStage<?>> moved = new ArrayList<>();
                            for (Position position : positions) {
                                Topic topic =
                                        services.broker().topics().find(tenant, position.topic());
                                if (topic == null) {
                                    throw Catalog.unknown(position.topic());
                                }
                                moved.add(
                                        remoting.resets()
                                                .reset(
                                                        group,
                                                        topic,
                                                        position.partition(),
                                                        position.offset(),
                                                        List.of()));
                            }
                            return Remoting.all(moved)
                                    .thenCompose(_ -> services.offsets().durable());
                        });
    }

    @Override
    public CompletionStage<Void> createGroup(
            TenantId tenant, String name, List<Position> positions) {
        var group = new GroupId(tenant, name);
        return completedFuture(group)
                .thenCompose(
                        _ -> services.groups().configure(group, services.groups().settings(group)))
                .thenCompose(_ -> moveGroup(tenant, name, positions));
    }

    @Override
    public CompletionStage<Void> deletePositions(TenantId tenant, String name, String topic) {
        return offline(tenant, name)
                .thenCompose(
                        group -> {
                            Topic found = services.broker().topics().find(tenant, topic);
                            if (found == null) {
                                throw Catalog.unknown(topic);
                            }
                            return remoting.pop().delete(group, found);
                        });
    }

    @Override
    public CompletionStage<Void> deleteGroup(TenantId tenant, String name) {
        return offline(tenant, name).thenCompose(group -> services.groups().delete(group, true));
    }

    private CompletionStage<GroupId> existing(TenantId tenant, String name) {
        var group = new GroupId(tenant, name);
        return services.groups().exists(group)
                ? completedFuture(group)
                : CompletableFuture.failedFuture(Groups.unknown(name));
    }

    private CompletionStage<GroupId> offline(TenantId tenant, String name) {
        return existing(tenant, name)
                .thenApply(
                        group -> {
                            if (!remoting.consumers(group).isEmpty()) {
                                throw new RefusedException(
                                        Reason.IN_USE,
                                        "group '" + name + "' has members: stop them first");
                            }
                            return group;
                        });
    }
}
