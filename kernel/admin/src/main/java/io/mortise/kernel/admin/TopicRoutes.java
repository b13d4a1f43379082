// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.config.Features;
import io.mortise.kernel.metadata.PartitionEntry;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.ConfigKey;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.SchemaSubjects;
import io.mortise.spi.protocol.TopicNaming;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;

/** {@code /topics} and {@code /configs}. */
public final class TopicRoutes {
    private static final int CONFIG_LOCKS = 64;

    /** Held from the check of a topic's new configs to their commit, by the hash of its id. */
    private final List<ReentrantLock> configLocks =
            Stream.generate(ReentrantLock::new).limit(CONFIG_LOCKS).toList();

    private final BrokerTopics topics;
    private final RunningProtocols protocols;
    private final TopicDependents dependents;
    private final @Nullable Function<Topic, Rates> load;

    private TopicRoutes(
            BrokerTopics topics,
            RunningProtocols protocols,
            TopicDependents dependents,
            @Nullable Function<Topic, Rates> load) {
        this.load = load;
        this.topics = topics;
        this.dependents = dependents;
        this.protocols = protocols;
    }

    /**
     * Adds the routes.
     *
     * @param load returns the rates of a topic; null if no module measures them
     */
    public static void add(
            AdminRouter router,
            BrokerTopics topics,
            RunningProtocols protocols,
            TopicDependents dependents,
            @Nullable Function<Topic, Rates> load) {
        TopicRoutes routes = new TopicRoutes(topics, protocols, dependents, load);
        Right describe = Right.to(Operation.DESCRIBE, ResourceType.TOPIC);
        Right delete = Right.to(Operation.DELETE, ResourceType.TOPIC);
        String one = "/topics/{name}";
        router.route("GET", "/topics", Right.CHECKED_BY_HANDLER, routes::list);
        router.route("POST", "/topics", Right.CHECKED_BY_HANDLER, routes::create);
        router.route(
                "POST", "/topics/validate", Right.CHECKED_BY_HANDLER, new TopicValidation(topics));
        router.route("GET", one, describe, call -> routes.details(call, routes.topic(call)));
        router.route("PATCH", one, describe, routes::alter);
        router.route(
                "DELETE", one, delete, call -> routes.delete(call, Guard.ofQuery(call), false));
        router.route("POST", one + "/delete", delete, routes::deleteGuarded);
        router.route(
                "GET",
                "/configs",
                Right.CHECKED_BY_HANDLER,
                _ -> Map.of("configs", topics.configKeys()));
    }

    private Object list(AdminCall call) {
        Page<BrokerTopic> page = Page.orAll(call.anyQuery());
        var order =
                new ListOrder<Topic>(
                        call.anyQuery(),
                        this::rates,
                        Map.of(
                                "bytesIn",
                                it -> rates(it).bytesIn(),
                                "bytesOut",
                                it -> rates(it).bytesOut(),
                                "messages",
                                it ->
                                        TopicFigures.partitions(it)
                                                .mapToDouble(TopicFigures::messagesIn)
                                                .sum(),
                                "bytes",
                                it ->
                                        TopicFigures.partitions(it)
                                                .mapToDouble(Partition::sizeInBytes)
                                                .sum()));
        for (Topic topic : topics.all(call.tenant())) {
            String name = topic.name();
            String key = order.key(topic, name);
            if (page.wants(key)
                    && page.matches(name)
                    && call.allows(Operation.DESCRIBE, ResourceType.TOPIC, name)) {
                page.offer(key, (BrokerTopic) topic);
            }
        }
        return page.answer("topics", topic -> row(call, topic));
    }

    private Object create(AdminCall call) {
        AdminCall.Body body = call.body("name", "partitions", "configs");
        call.require(Operation.CREATE, ResourceType.TOPIC, body.text("name"));
        requireSubject(call, body.text("name"), Map.of(), body.values("configs"));
        TopicSpec spec =
                new TopicSpec(
                        call.tenant(),
                        body.text("name"),
                        body.integer("partitions", -1),
                        body.values("configs"),
                        false);
        Topic created = topics.create(spec).toCompletableFuture().join();
        return details(call, (BrokerTopic) created);
    }

    private Object alter(AdminCall call) {
        AdminCall.Body body = call.body(Guard.members("partitions", "configs", "force"));
        Guard guard = Guard.of(body);
        String name = call.variable("name");
        if (body.has("configs")) {
            call.require(Operation.ALTER_CONFIGS, ResourceType.TOPIC, name);
        }
        if (body.has("partitions")) {
            call.require(Operation.ALTER, ResourceType.TOPIC, name);
        }
        BrokerTopic topic = clients(topic(call));
        if (body.has("configs")) {
            requireSubject(call, name, topic.configs(), body.map("configs"));
        }
        Loss loss = body.has("configs") ? configure(topic, body.map("configs"), guard) : Loss.NONE;
        if (body.has("partitions") && !guard.isPreview()) {
            int total = body.integer("partitions", -1);
            topics.addPartitions(topic.id(), total).toCompletableFuture().join();
        }
        return guard.answer(details(call, topic), loss);
    }

    /** Refuses configs that name a subject which the caller may not read. */
    static void requireSubject(
            AdminCall call,
            String topic,
            Map<String, String> before,
            Map<String, ? extends @Nullable String> changes) {
        String revealed = SchemaSubjects.revealedBy(topic, before, changes);
        if (revealed != null) {
            call.require(Operation.DESCRIBE, ResourceType.TOPIC, revealed);
        }
    }

    private Loss configure(BrokerTopic topic, Map<String, @Nullable String> changes, Guard guard) {
        Lock lock = configLocks.get(Math.floorMod(topic.id().hashCode(), CONFIG_LOCKS));
        lock.lock();
        try {
            topics.validateConfig(topic.id(), changes).toCompletableFuture().join();
            Loss loss = TopicLosses.ofChange(topics, topic, changes);
            if (!guard.isPreview()) {
                guard.admitSideEffect(loss);
                topics.alterConfig(topic.id(), changes).toCompletableFuture().join();
            }
            return loss;
        } finally {
            lock.unlock();
        }
    }

    private Object deleteGuarded(AdminCall call) {
        AdminCall.Body body = call.optionalBody(Guard.members("force", "ifUnneeded"));
        if (body.flag("force") && body.flag("ifUnneeded")) {
            throw AdminCall.invalid("give either 'force' or 'ifUnneeded'");
        }
        return delete(call, Guard.of(body), body.flag("ifUnneeded"));
    }

    private Object delete(AdminCall call, Guard guard, boolean ifUnneeded) {
        return new TopicDeletion(topics, dependents, clients(topic(call)), guard, ifUnneeded).run();
    }

    private BrokerTopic topic(AdminCall call) {
        return topic(topics, call);
    }

    /** Returns the topic in the request's path. */
    public static BrokerTopic topic(BrokerTopics topics, AdminCall call) {
        String name = call.variable("name");
        BrokerTopic topic = topics.find(call.tenant(), name);
        if (topic == null) {
            throw new RefusedException(Reason.UNKNOWN_TOPIC, "there is no topic '" + name + "'");
        }
        return topic;
    }

    private static BrokerTopic clients(BrokerTopic topic) {
        if (topic.internal()) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, "topic '" + topic.name() + "' belongs to the broker");
        }
        return topic;
    }

    private static boolean showsConfigs(AdminCall call, BrokerTopic topic) {
        return call.allows(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name());
    }

    private Rates rates(Topic topic) {
        if (load == null) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "topics have no rates, because "
                            + Features.installed().absence(Features.OPERATIONS));
        }
        return load.apply(topic);
    }

    private Map<String, Object> row(AdminCall call, BrokerTopic topic) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", topic.name());
        row.put("id", topic.id().toString());
        row.put("partitions", topic.partitionCount());
        row.put("durability", topic.durability().name());
        row.put("internal", topic.internal());
        row.put("autoCreated", topic.autoCreated());
        if (showsConfigs(call, topic)) {
            row.put("configs", new TreeMap<>(topic.configs()));
        }
        putContents(row, topic);
        if (load != null) {
            row.put("rates", rates(topic));
        }
        return row;
    }

    /**
     * Adds the message count, size and last timestamp of the available partitions. Reads no
     * records.
     */
    private static void putContents(Map<String, Object> row, Topic topic) {
        long messages = 0;
        long bytes = 0;
        long newest = -1;
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = topic.partition(i);
            if (partition != null) {
                long count = TopicFigures.messagesIn(partition);
                messages += count;
                bytes += partition.sizeInBytes();
                newest = count == 0 ? newest : Math.max(newest, partition.maxTimestampMillis());
            }
        }
        row.put("messages", messages);
        row.put("bytes", bytes);
        row.put("unavailablePartitions", TopicFigures.unavailablePartitions(topic));
        row.put("lastTimestamp", newest < 0 ? null : newest);
    }

    /** Returns the names under which the clients of each protocol address the topic. */
    private Map<String, Object> names(Topic topic) {
        Map<String, Object> all = new LinkedHashMap<>();
        protocols
                .with(TopicNaming.class)
                .forEach(
                        (protocol, naming) -> {
                            Map<String, String> names =
                                    topic.internal() ? Map.of() : naming.namesOf(topic);
                            if (!names.isEmpty()) {
                                all.put(protocol, new TreeMap<>(names));
                            }
                        });
        return all;
    }

    private Map<String, Object> details(AdminCall call, BrokerTopic topic) {
        Map<String, Object> details = row(call, topic);
        if (showsConfigs(call, topic)) {
            String warning = topic.retentionWarning();
            if (warning != null) {
                details.put("warning", warning);
            }
            Map<String, String> inForce = new LinkedHashMap<>();
            for (ConfigKey key : topics.configKeys()) {
                inForce.put(key.name(), topic.config(key.name()));
            }
            details.put("configsInForce", inForce);
            details.put("configsReadable", ReadableSettings.of(inForce));
        }
        List<Object> partitions = new ArrayList<>();
        for (int i = 0; i < topic.partitionCount(); i++) {
            partitions.add(partition(topic.assignment(i), topic.partition(i)));
        }
        details.put("partitionDetails", partitions);
        details.put("names", names(topic));
        details.put("hiddenByTransactions", TopicFigures.hiddenIn(topic));
        return details;
    }

    private static Object partition(PartitionEntry entry, @Nullable Partition partition) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("partition", entry.partition());
        row.put("leader", entry.leader());
        row.put("server", entry.server());
        row.put("shard", entry.shard());
        row.put("leaderEpoch", entry.leaderEpoch());
        row.put("serving", partition != null);
        if (partition != null) {
            row.put("logStartOffset", partition.logStartOffset());
            row.put("highWatermark", partition.highWatermark());
            row.put("logEndOffset", partition.logEndOffset());
            row.put("sizeBytes", partition.sizeInBytes());
            TieredLog tier = TieredLog.of(partition);
            row.put("localStartOffset", partition.localStartOffset());
            row.put("remoteEndOffset", tier.info().remoteRoot().end());
            row.put("localBytes", tier.localBytes());
            row.put("packedBytes", tier.packedBytes());
            row.put("remoteBytes", tier.info().remoteRoot().manifest().bytes());
            row.put("uploadLagBytes", tier.uploadLagBytes());
            row.put("generations", partition.generations());
        }
        return row;
    }
}
