// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupOffsets;
import io.mortise.protocol.rocketmq.core.Groups;
import io.mortise.protocol.rocketmq.core.Meter;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.pop.PopQueues.Standing;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Handles mqadmin requests that query, reset or copy the offsets of consumer groups. */
final class GroupOffsetAdministration {
    /** The timestamp value that selects the end of each queue. */
    private static final long NOW = -1;

    private final Remoting remoting;
    private final Services services;

    GroupOffsetAdministration(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
    }

    /**
     * Returns the topics of {@code visible} in which the group has offsets or a subscription, by
     * name.
     */
    private Map<String, Topic> topicsOf(GroupId group, Map<String, Topic> visible) {
        Set<TopicId> committed =
                services.offsets().all(group).keySet().stream()
                        .map(GroupOffsets.QueueId::topic)
                        .collect(Collectors.toSet());
        Map<String, Topic> topics = new TreeMap<>(visible);
        topics.entrySet()
                .removeIf(
                        it ->
                                !committed.contains(it.getValue().id())
                                        && remoting.clients().subscription(group, it.getKey())
                                                == null);
        return topics;
    }

    void topics(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "group");
        request.replyJson(
                Map.of(
                        "topicList",
                        topicsOf(group, services.catalog().all(request.caller())).keySet()));
    }

    void groups(Request request) {
        Caller caller = request.caller();
        String name = request.fields().text("topic");
        Map<String, Topic> topic =
                Map.of(name, services.catalog().require(caller, Operation.DESCRIBE, name));
        request.replyJson(
                Map.of(
                        "groupList",
                        services.groups().all(caller.tenant()).keySet().stream()
                                .filter(
                                        it ->
                                                caller.sees(ResourceType.GROUP, it)
                                                        && !topicsOf(
                                                                        new GroupId(
                                                                                caller.tenant(),
                                                                                it),
                                                                        topic)
                                                                .isEmpty())
                                .toList()));
    }

    void statistics(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "consumerGroup");
        String named =
                request.fields().text("topicList", "") + ";" + request.fields().text("topic", "");
        Map<String, Topic> topics = services.catalog().all(request.caller());
        if (named.equals(";")) {
            topics = topicsOf(group, topics);
        } else {
            topics.keySet().retainAll(List.of(named.split(";", -1)));
        }
        Map<Object, Object> table = new LinkedHashMap<>();
        List<CompletionStage<?>> rows = new ArrayList<>();
        topics.forEach(
                (name, topic) -> {
                    List<Partition> partitions = partitions(topic);
                    rows.add(
                            remoting.pop()
                                    .standings(group, topic, request.connection().loop())
                                    .thenCompose(
                                            all -> addRows(request, name, partitions, all, table)));
                });
        double rate =
                topics.values().stream()
                        .map(topic -> services.statistics().deliveries(group.name(), topic))
                        .mapToDouble(meter -> meter.over(Meter.MINUTE).messageRate())
                        .sum();
        request.after(
                Remoting.all(rows),
                _ -> request.replyJson(Map.of("offsetTable", table, "consumeTps", rate)));
    }

    private CompletionStage<?> addRows(
            Request request,
            String topic,
            List<Partition> partitions,
            Map<Integer, Standing> standings,
            Map<Object, Object> table) {
        List<CompletionStage<?>> rows = new ArrayList<>();
        for (Partition partition : partitions) {
            Standing standing = standings.getOrDefault(partition.index(), new Standing(-1, 0));
            long first = Math.max(0, standing.offset());
            // Tools compute the backlog as brokerOffset - consumerOffset.
            long offset =
                    Math.max(
                            first,
                            Math.min(
                                    first + standing.acknowledgedBeyond(),
                                    partition.lastStableOffset()));
            Object queue = remoting.queue(topic, partition.index());
            rows.add(
                    MessageLookup.storeMillis(request, partition, offset - 1)
                            .thenAccept(
                                    millis -> table.put(queue, row(partition, offset, millis))));
        }
        return Remoting.all(rows);
    }

    private static Object row(Partition partition, long offset, long lastMillis) {
        return JsonWriter.object(
                "brokerOffset",
                partition.lastStableOffset(),
                "consumerOffset",
                offset,
                "pullOffset",
                offset,
                "lastTimestamp",
                lastMillis);
    }

    private static List<Partition> partitions(Topic topic) {
        return IntStream.range(0, topic.partitionCount())
                .mapToObj(i -> Catalog.partition(topic, i))
                .toList();
    }

    void reset(Request request) {
        Fields fields = request.fields();
        String name = fields.text("topic");
        Map<Object, Object> table = new LinkedHashMap<>();
        CompletionStage<?> done =
                remoting.audit(
                        request,
                        "INVOKE_BROKER_TO_RESET_OFFSET",
                        "group " + Names.checkGroup(fields.text("group")),
                        () -> {
                            GroupId group = Remoting.group(request, Operation.READ, "group");
                            Topic topic =
                                    services.catalog()
                                            .require(request.caller(), Operation.READ, name);
                            if (!services.groups().exists(group)) {
                                throw Groups.unknown(group.name());
                            }
                            int queueId = fields.integer("queueId", -1);
                            List<CompletionStage<?>> moved = new ArrayList<>();
                            for (Partition partition :
                                    queueId < 0
                                            ? partitions(topic)
                                            : List.of(Catalog.partition(topic, queueId))) {
                                moved.add(
                                        target(request, partition)
                                                .thenCompose(
                                                        offset -> {
                                                            table.put(
                                                                    remoting.queue(
                                                                            name,
                                                                            partition.index()),
                                                                    offset);
                                                            return move(group, partition, offset);
                                                        }));
                            }
                            return Remoting.all(moved)
                                    .thenCompose(_ -> services.offsets().durable());
                        });
        request.after(done, _ -> request.replyJson(Map.of("offsetTable", table)));
    }

    private static CompletionStage<Long> target(Request request, Partition partition) {
        long offset = request.fields().number("offset", -1);
        long millis = request.fields().number("timestamp", NOW);
        if (offset < 0) {
            return millis == NOW
                    ? completedFuture(partition.lastStableOffset())
                    : MessageLookup.offsetAt(request, partition, millis);
        } else if (offset < partition.logStartOffset() || offset > partition.lastStableOffset()) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "the offset %d is outside the queue's range of %d to %d"
                            .formatted(
                                    offset,
                                    partition.logStartOffset(),
                                    partition.lastStableOffset()));
        }
        return completedFuture(offset);
    }

    private CompletionStage<Void> move(GroupId group, Partition partition, long offset) {
        return remoting.resets()
                .reset(
                        group,
                        partition.topic(),
                        partition.index(),
                        offset,
                        remoting.clients().consumers(group));
    }

    void copy(Request request) {
        remoting.audited(
                request,
                "CLONE_GROUP_OFFSET",
                "group " + Names.checkGroup(request.fields().text("destGroup")),
                () -> {
                    GroupId from = Remoting.group(request, Operation.DESCRIBE, "srcGroup");
                    GroupId to =
                            services.groups()
                                    .admit(request.caller(), request.fields().text("destGroup"));
                    String named = request.fields().text("topic", "");
                    List<CompletionStage<?>> moved = new ArrayList<>();
                    for (String name :
                            named.isBlank()
                                    ? topicsOf(from, services.catalog().all(request.caller()))
                                            .keySet()
                                    : Set.of(named)) {
                        for (Partition partition :
                                partitions(
                                        services.catalog()
                                                .require(request.caller(), Operation.READ, name))) {
                            long offset =
                                    services.offsets()
                                            .get(from, partition.topic(), partition.index());
                            if (offset >= 0) {
                                moved.add(move(to, partition, offset));
                            }
                        }
                    }
                    return Remoting.all(moved).thenCompose(_ -> services.offsets().durable());
                });
    }
}
