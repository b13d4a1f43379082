// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.ListOrder;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.TopicFigures;
import io.mortise.kernel.attention.QueueTrends;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.load.Load;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolConsumers;
import io.mortise.spi.protocol.ProtocolConsumers.ConsumerInfo;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** {@code /queues}: lists queues with their messages and consumers. */
final class QueueRoutes {
    private final QueueRegistry queues;
    private final Topics topics;
    private final MessageBrowser browser;
    private final RunningProtocols protocols;
    private final Load load;
    private final QueueTrends trends;

    private QueueRoutes(
            QueueRegistry queues,
            Topics topics,
            MessageBrowser browser,
            RunningProtocols protocols,
            Load load,
            QueueTrends trends) {
        this.load = load;
        this.trends = trends;
        this.queues = queues;
        this.topics = topics;
        this.browser = browser;
        this.protocols = protocols;
    }

    /** Adds the routes. */
    static void add(
            AdminRouter router,
            QueueRegistry queues,
            Topics topics,
            MessageBrowser browser,
            RunningProtocols protocols,
            Load load,
            QueueTrends trends) {
        var routes = new QueueRoutes(queues, topics, browser, protocols, load, trends);
        Right judged = Right.CHECKED_BY_HANDLER;
        router.route("GET", "/queues", judged, routes::list);
        router.route("GET", "/queues/{name}", judged, routes::details);
        router.route("GET", "/queues/{name}/messages", judged, routes::messages);
        router.route("GET", "/queues/{name}/history", judged, routes::history);
        router.route(
                "GET", "/queues/{name}/consumers", Right.toDescribeTenant(), routes::consumers);
    }

    /** Returns the queues of all tenants that these routes show. */
    static List<NamedQueue> listed(QueueRegistry queues) {
        return queues.every().stream().filter(AdministeredQueue::isListed).toList();
    }

    private Object history(AdminCall call) {
        return Map.of(
                "samples",
                load.queues()
                        .history(
                                call.tenant(),
                                queue(call, Operation.DESCRIBE).queue().spec().name()));
    }

    /**
     * Returns the rates of a queue. A stream has those of its topic, because its queue is unused.
     */
    private Rates rates(NamedQueue queue) {
        TenantId tenant = queue.spec().tenant();
        String topic = streamTopic(queue);
        if (topic == null) {
            return load.queues().rates(tenant, queue.spec().name());
        }
        Rates rates = load.topics().rates(tenant, topic);
        return new Rates(rates.messagesIn(), 0, rates.messagesOut(), 0);
    }

    /** Returns the change of the backlog per second. A stream has no backlog. */
    private double growth(NamedQueue queue) {
        Rates rates = load.queues().rates(queue.spec().tenant(), queue.spec().name());
        return rates.messagesIn() - rates.messagesOut();
    }

    private @Nullable String streamTopic(NamedQueue queue) {
        return protocols.topicOfQueue(queue.spec().tenant(), queue.spec().name());
    }

    private AdministeredQueue queue(AdminCall call, Operation operation) {
        return AdministeredQueue.of(call, operation, queues, protocols);
    }

    private Object details(AdminCall call) {
        AdministeredQueue found = queue(call, Operation.DESCRIBE);
        NamedQueue queue = found.queue();
        Map<String, Object> row =
                row(queue, queue.knownCounts(Runnable::run).toCompletableFuture().join());
        row.put("filters", queue.filters().stream().map(it -> it.addresses().text()).toList());
        row.put("details", found.description().details());
        return row;
    }

    /**
     * Lists the consumers that have been silent for longest first, so the limit hides no stalled
     * one.
     */
    private Object consumers(AdminCall call) {
        long limit = call.query("limit").number("limit", 1_000, 1, 10_000);
        AdministeredQueue found = queue(call, Operation.DESCRIBE);
        List<ConsumerInfo> all =
                found.protocol() instanceof ProtocolConsumers protocol
                        ? protocol.consumers(call.tenant(), found.description().name())
                        : List.of();
        Comparator<ConsumerInfo> order =
                Comparator.comparingLong(
                                (ConsumerInfo it) ->
                                        TimeUnit.MILLISECONDS.toSeconds(it.silentMillis()))
                        .reversed()
                        .thenComparing(ConsumerInfo::address)
                        .thenComparing(ConsumerInfo::name);
        return Map.of(
                "consumers", all.stream().sorted(order).limit(limit).toList(), "total", all.size());
    }

    private Object messages(AdminCall call) {
        return Map.of(
                "messages",
                new QueuePreview(call, queue(call, Operation.DESCRIBE), browser).rows());
    }

    private Object list(AdminCall call) {
        AdminCall.Query query = call.query("limit", "after", "search", "sort");
        Page<NamedQueue> page = Page.of(query);
        var order =
                new ListOrder<NamedQueue>(
                        query,
                        this::rates,
                        Map.of(
                                "backlog",
                                it -> (double) it.estimatedBacklog(),
                                "growth",
                                this::growth));
        for (NamedQueue queue : AdministeredQueue.all(queues, call.tenant())) {
            String name = queue.spec().name();
            String key = order.key(queue, name);
            if (page.wants(key)
                    && page.matches(name)
                    && AdministeredQueue.isVisible(call, queue, protocols)) {
                page.offer(key, queue);
            }
        }
        return page.answer("queues", this::row);
    }

    private @Nullable Object row(NamedQueue queue) {
        QueueCounts counts = AdministeredQueue.counts(queue);
        return counts == null ? null : row(queue, counts);
    }

    private Map<String, Object> row(NamedQueue queue, QueueCounts counts) {
        TenantId tenant = queue.spec().tenant();
        String streamTopic = streamTopic(queue);
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", queue.spec().name());
        row.put("durable", queue.spec().durable());
        row.put("sharedSubscription", AdministeredQueue.isShared(queue.spec().name()));
        row.put("streamTopic", streamTopic);
        row.put("ready", streamTopic == null ? counts.ready() : streamSize(tenant, streamTopic));
        row.put("unacknowledged", counts.inFlight());
        row.put("delayed", counts.delayed());
        row.put("dead", counts.dead());
        row.put("consumers", counts.consumers());
        row.put("oldest", counts.oldestMillis());
        row.put("rates", rates(queue));
        row.put("stalled", trends.isStuck(tenant, queue.spec().name()));
        return row;
    }

    /** Counts the messages in the log of a stream, whose queue is always empty. */
    private long streamSize(TenantId tenant, String name) {
        Topic topic = topics.find(tenant, name);
        return topic == null
                ? 0
                : TopicFigures.partitions(topic).mapToLong(TopicFigures::messagesIn).sum();
    }
}
