// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.LogId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** {@code /topics/{name}/move}: moves a topic's records to another storage engine. */
public final class TopicMoveRoutes {
    /** The other nodes that store a topic. */
    public interface OtherNodes {
        /** Returns how far each has moved the topic to the engine, by node id. May block. */
        Map<Integer, MoveProgress> progress(Topic topic, String engine);
    }

    private final BrokerTopics topics;
    private final LogHost logs;
    private final int nodeId;
    private final OtherNodes others;

    private TopicMoveRoutes(BrokerTopics topics, LogHost logs, int nodeId, OtherNodes others) {
        this.topics = topics;
        this.logs = logs;
        this.nodeId = nodeId;
        this.others = others;
    }

    /** Adds the routes. */
    public static void add(
            AdminRouter router, BrokerTopics topics, LogHost logs, int nodeId, OtherNodes others) {
        var routes = new TopicMoveRoutes(topics, logs, nodeId, others);
        String path = "/topics/{name}/move";
        router.route(
                "POST", path, Right.to(Operation.ALTER_CONFIGS, ResourceType.TOPIC), routes::move);
        router.route(
                "GET",
                path,
                Right.to(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC),
                call -> routes.describe(call, TopicRoutes.topic(topics, call)));
    }

    private Object move(AdminCall call) {
        String engine = call.body("engine").text("engine");
        BrokerTopic topic = TopicRoutes.topic(topics, call);
        if (topic.internal()) {
            Right.toBroker(Operation.ALTER).check(call);
        }
        topics.move(topic.id(), engine).toCompletableFuture().join();
        return describe(call, topic);
    }

    private Object describe(AdminCall call, BrokerTopic topic) {
        String engine = topic.engineOf(topic.generation());
        List<LogId> partitions =
                IntStream.range(0, topic.partitionCount()).mapToObj(topic::logId).toList();
        Map<Integer, MoveProgress> byNode = new TreeMap<>(others.progress(topic, engine));
        byNode.put(nodeId, logs.moveProgress(partitions, engine));
        // A problem may name the node's files and addresses.
        boolean detailed =
                call.allows(Operation.DESCRIBE, ResourceType.CLUSTER, CallerRights.BROKER);
        List<Object> nodes = new ArrayList<>();
        byNode.forEach((id, progress) -> nodes.add(row(id, partitions.size(), progress, detailed)));
        boolean complete = byNode.values().stream().allMatch(it -> it.remainingPartitions() == 0);
        Map<String, Object> move = new LinkedHashMap<>();
        move.put("id", topic.id().toString());
        move.put("engine", engine);
        move.put(
                "state", complete ? "COMPLETE" : topic.movesRecords() ? "MOVING" : "NOT_REQUESTED");
        move.put("nodes", nodes);
        return move;
    }

    private static Object row(int node, int partitions, MoveProgress progress, boolean detailed) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("node", node);
        row.put("partitions", partitions);
        row.put("movedPartitions", Math.max(0, partitions - progress.remainingPartitions()));
        row.put("remainingBytes", progress.remainingBytes());
        String problem = progress.problem();
        row.put("problem", problem == null || detailed ? problem : "ask the broker's operator");
        return row;
    }
}
