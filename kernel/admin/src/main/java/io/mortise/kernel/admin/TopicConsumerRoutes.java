// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.session.SessionDirectory;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** {@code /topics/{name}/consumers}: the groups, queues and MQTT subscribers that read a topic. */
public final class TopicConsumerRoutes {
    private static final int MAX_WAITING_SESSIONS = 100;

    private final BrokerTopics topics;
    private final QueueRegistry queues;
    private final SessionDirectory sessions;
    private final Listeners listeners;
    private final RunningProtocols protocols;

    /**
     * One row of the response.
     *
     * @param id the id of a client's connection
     * @param consumers the connected members of a group, or the consumers of a queue
     * @param backlog the topic's messages that the reader has not finished, or null if unknown
     */
    private record Reader(
            String kind,
            String name,
            @Nullable String protocol,
            @Nullable String id,
            int consumers,
            @Nullable Long backlog) {}

    private TopicConsumerRoutes(
            BrokerTopics topics,
            QueueRegistry queues,
            SessionDirectory sessions,
            Listeners listeners,
            RunningProtocols protocols) {
        this.topics = topics;
        this.queues = queues;
        this.sessions = sessions;
        this.listeners = listeners;
        this.protocols = protocols;
    }

    /** Adds the route. */
    public static void add(
            AdminRouter router,
            BrokerTopics topics,
            QueueRegistry queues,
            SessionDirectory sessions,
            Listeners listeners,
            RunningProtocols protocols) {
        var routes = new TopicConsumerRoutes(topics, queues, sessions, listeners, protocols);
        router.route(
                "GET",
                "/topics/{name}/consumers",
                Right.to(Operation.DESCRIBE, ResourceType.TOPIC),
                routes::list);
    }

    private Object list(AdminCall call) {
        Topic topic = TopicRoutes.topic(topics, call);
        Page<Reader> page = Page.of(call);
        boolean seesClients = call.seesClients();
        addGroups(call, topic, page);
        addQueues(call, topic, page);
        if (seesClients) {
            addSubscribers(topic, page);
        }
        Map<String, Object> answer = page.answer("consumers", it -> it);
        answer.put(
                "waitingSessions",
                seesClients && !call.anyQuery().has("after")
                        ? sessions.waitingIn(topic, MAX_WAITING_SESSIONS)
                        : List.of());
        return answer;
    }

    private void addGroups(AdminCall call, Topic topic, Page<Reader> page) {
        protocols.eachGroup(
                topic.tenant(),
                (protocol, name) ->
                        page.wants(groupKey(protocol, name))
                                && page.matches(name)
                                && call.allows(Operation.DESCRIBE, ResourceType.GROUP, name),
                (protocol, group) -> {
                    if (reads(group, topic)) {
                        page.offer(
                                groupKey(protocol, group.name()),
                                groupReader(protocol, group, topic));
                    }
                });
    }

    private static String groupKey(String protocol, String name) {
        return "group/" + name + "\1" + protocol;
    }

    private Reader groupReader(String protocol, Group group, Topic topic) {
        return new Reader(
                "group", group.name(), protocol, null, group.members().size(), lag(group, topic));
    }

    private static boolean reads(Group group, Topic topic) {
        return group.positions().stream().anyMatch(it -> it.topic().equals(topic.name()))
                || group.members().stream()
                        .flatMap(it -> it.assignments().stream())
                        .anyMatch(it -> it.topic().equals(topic.name()));
    }

    private @Nullable Long lag(Group group, Topic topic) {
        List<Position> positions =
                group.positions().stream().filter(it -> it.topic().equals(topic.name())).toList();
        if (positions.isEmpty()) {
            return null;
        }
        return positions.stream()
                .mapToLong(it -> GroupRoutes.lag(it, GroupRoutes.end(topics, topic.tenant(), it)))
                .sum();
    }

    private void addQueues(AdminCall call, Topic topic, Page<Reader> page) {
        for (NamedQueue queue : AdministeredQueue.all(queues, topic.tenant())) {
            String name = queue.spec().name();
            String key = "queue/" + name;
            if (page.wants(key)
                    && page.matches(name)
                    && call.allows(Operation.DESCRIBE, ResourceType.QUEUE, name)) {
                Reader reader = reader(queue, topic);
                if (reader != null) {
                    page.offer(key, reader);
                }
            }
        }
    }

    /** Returns null if the queue does not read the topic. */
    private @Nullable Reader reader(NamedQueue queue, Topic topic) {
        long pending = AdministeredQueue.pendingIn(queue, topic);
        boolean stream = AdministeredQueue.isStreamOver(queue, topic, protocols);
        boolean reads =
                pending > 0
                        || stream
                        || queue.filters().stream().anyMatch(it -> matches(it.addresses(), topic));
        QueueCounts counts = reads ? AdministeredQueue.counts(queue) : null;
        return counts == null
                ? null
                : new Reader(
                        "queue",
                        queue.spec().name(),
                        null,
                        null,
                        counts.consumers(),
                        stream ? null : pending);
    }

    private void addSubscribers(Topic topic, Page<Reader> page) {
        listeners.eachClient(
                client -> {
                    Principal principal = client.principal();
                    String key = "subscriber/" + client.name() + "\1" + client.id();
                    if (principal != null
                            && principal.tenant().equals(topic.tenant())
                            && page.wants(key)
                            && page.matches(client.name())
                            && subscribes(client, topic)) {
                        page.offer(
                                key,
                                new Reader(
                                        "subscriber",
                                        client.name(),
                                        RunningProtocols.name(client.plugin()),
                                        client.id(),
                                        1,
                                        null));
                    }
                });
    }

    private boolean subscribes(Client client, Topic topic) {
        String session =
                client.control()
                        .activity()
                        .thenApply(it -> it.session())
                        .exceptionally(closedMeanwhile -> null)
                        .toCompletableFuture()
                        .join();
        return session != null
                && sessions.contents(topic.tenant(), session).subscriptions().stream()
                        .anyMatch(it -> matches(it.filter(), topic));
    }

    /** The catch-all topic holds only the addresses whose first level is not a topic. */
    private boolean matches(AddressFilter filter, Topic topic) {
        if (!TopicSelection.mayHold(topic, filter)) {
            return false;
        }
        Topic named = topics.find(topic.tenant(), filter.segments().getFirst());
        return named == null || named.id().equals(topic.id());
    }
}
