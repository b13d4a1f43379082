// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.SessionReaders;
import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.admin.TopicRoutes;
import io.mortise.kernel.attention.QueueTrends;
import io.mortise.kernel.attention.StuckGroups;
import io.mortise.kernel.load.Load;
import io.mortise.kernel.load.TopicTraffic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * {@code /topics/{name}/flow} and {@code /history}: the writers and the readers of a topic, and its
 * rates.
 */
final class TopicFlowRoutes {
    private static final int MAX_ROWS = 100;

    private record ProtocolRow(String protocol, Rates rates) {}

    private record ClientRow(String protocol, String name, String address, Rates rates) {}

    /** The rate of a queue includes the messages of other topics. */
    private record ReaderRow(
            String kind,
            String name,
            @Nullable String protocol,
            int consumers,
            @Nullable Long backlog,
            double rate,
            boolean stalled) {}

    private final List<TopicReaders> readers;
    private final Load load;
    private final StuckGroups groups;
    private final QueueTrends queues;

    private TopicFlowRoutes(
            List<TopicReaders> readers, Load load, StuckGroups groups, QueueTrends queues) {
        this.readers = readers;
        this.load = load;
        this.groups = groups;
        this.queues = queues;
    }

    /** Adds the routes. */
    static void add(
            AdminRouter router,
            BrokerTopics topics,
            List<TopicReaders> readers,
            Load load,
            StuckGroups groups,
            QueueTrends queues) {
        var routes = new TopicFlowRoutes(readers, load, groups, queues);
        router.route(
                "GET",
                "/topics/{name}/flow",
                Right.to(Operation.DESCRIBE, ResourceType.TOPIC),
                call -> routes.flow(call, TopicRoutes.topic(topics, call)));
        router.route(
                "GET",
                "/topics/{name}/history",
                Right.to(Operation.DESCRIBE, ResourceType.TOPIC),
                call ->
                        Map.of(
                                "samples",
                                load.topics()
                                        .history(
                                                call.tenant(),
                                                TopicRoutes.topic(topics, call).name())));
    }

    private Object flow(AdminCall call, Topic topic) {
        Page<TopicReaders.Reader> all = Page.orAll(call.query());
        // Listing subscribers would visit every client. The traffic names the busiest ones.
        readers.stream()
                .filter(it -> !(it instanceof SessionReaders))
                .forEach(it -> it.list(call, topic, all));
        TopicTraffic traffic = load.trafficOf(topic);
        Map<String, Object> flow = new LinkedHashMap<>();
        flow.put("rates", load.topics().rates(topic.tenant(), topic.name()));
        flow.put(
                "protocols",
                traffic.byPlugin().entrySet().stream()
                        .map(
                                it ->
                                        new ProtocolRow(
                                                RunningProtocols.name(it.getKey()), it.getValue()))
                        .toList());
        flow.put(
                "clients",
                traffic.clients().stream()
                        .limit(call.seesClients() ? MAX_ROWS : 0)
                        .map(
                                it ->
                                        new ClientRow(
                                                RunningProtocols.name(it.plugin()),
                                                it.name(),
                                                it.address(),
                                                it.rates()))
                        .toList());
        flow.put(
                "writingConnectors",
                load.writingConnectors().of(topic.id()).stream()
                        .filter(it -> call.seesConnector(it.name()))
                        .limit(MAX_ROWS)
                        .toList());
        flow.put(
                "readers",
                all.items().stream()
                        .map(it -> row(topic, it))
                        .sorted(
                                Comparator.comparingLong(
                                                (ReaderRow it) ->
                                                        Objects.requireNonNullElse(
                                                                it.backlog(), 0L))
                                        .thenComparingDouble(ReaderRow::rate)
                                        .reversed())
                        .limit(MAX_ROWS)
                        .toList());
        flow.put("readerCount", all.items().size());
        return flow;
    }

    private ReaderRow row(Topic topic, TopicReaders.Reader reader) {
        Rates rates =
                switch (reader.kind()) {
                    case "group" ->
                            load.groupsByTopic().of(topic.tenant(), reader.name(), topic.name());
                    // A queue without a backlog is the stream that this topic stores.
                    case "queue" ->
                            reader.backlog() == null
                                    ? load.topics().rates(topic.tenant(), topic.name())
                                    : load.queues().rates(topic.tenant(), reader.name());
                    default ->
                            load.connectorsByTopic()
                                    .of(topic.tenant(), reader.name(), topic.name());
                };
        return new ReaderRow(
                reader.kind(),
                reader.name(),
                reader.protocol(),
                reader.consumers(),
                reader.backlog(),
                rates.messagesOut(),
                isStalled(topic, reader));
    }

    private boolean isStalled(Topic topic, TopicReaders.Reader reader) {
        return switch (reader.kind()) {
            case "group" ->
                    groups
                            .of(String.valueOf(reader.protocol()), topic.tenant(), reader.name())
                            .stream()
                            .anyMatch(it -> it.topic().equals(topic.name()));
            case "queue" -> queues.isStuck(topic.tenant(), reader.name());
            default -> false;
        };
    }
}
