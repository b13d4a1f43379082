// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.TopicLosses;
import io.mortise.kernel.held.HeldDirectory;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueContents;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolTopology;
import io.mortise.spi.protocol.ProtocolTopology.Actor;
import io.mortise.spi.protocol.ProtocolTopology.Tightening;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Guards the deletion of queues, exchanges and bindings, and finds what a changed policy would
 * discard. Blocks.
 */
record QueueLosses(
        BrokerTopics topics,
        QueueRegistry queues,
        HeldDirectory held,
        RunningProtocols protocols,
        Clock clock) {
    /** Deletes an exchange or a binding or previews that, and returns the answer. */
    Object delete(ProtocolTopology topology, Actor actor, TopologyObject object, Guard guard) {
        Map<String, Topic> delaying = delayTopics(topology, actor.principal().tenant(), object);
        Loss loss = ofDelayed(delaying);
        if (guard.isPreview()) {
            return guard.answer(Map.of("changed", false), loss);
        }
        guard.admit(loss); // A request that is refused anyway must not disturb the publishers.
        try (Registration _ = seal(delaying.values())) {
            loss = ofDelayed(delaying);
            guard.admit(loss);
            return guard.answer(Map.of("changed", topology.delete(actor, object)), loss);
        }
    }

    private static Registration seal(Collection<Topic> sealed) {
        List<Registration> seals = sealed.stream().map(TopicLosses::seal).toList();
        return () -> seals.forEach(Registration::close);
    }

    /** Returns the topics with the delayed messages of the exchanges that a deletion removes. */
    private Map<String, Topic> delayTopics(
            ProtocolTopology topology, TenantId tenant, TopologyObject object) {
        Map<String, Topic> found = new TreeMap<>();
        for (String exchange : RemovedExchanges.by(object, tenant, protocols)) {
            String name = topology.topicOfExchange(tenant, exchange);
            Topic topic = name == null ? null : topics.find(tenant, name);
            if (topic != null) {
                found.put(exchange, topic);
            }
        }
        return found;
    }

    private Loss ofDelayed(Map<String, Topic> byExchange) {
        return Loss.sum(
                byExchange.entrySet().stream()
                        .map(
                                it ->
                                        DelayedRoutes.lossOfAll(
                                                held,
                                                it.getValue(),
                                                "exchange '" + it.getKey() + "'"))
                        .toList());
    }

    /** Deletes a queue or previews that, and returns the answer. */
    Object delete(
            ProtocolTopology topology,
            Actor actor,
            QueueObject object,
            boolean ifUnused,
            Guard guard) {
        String name = object.name();
        NamedQueue queue =
                AdministeredQueue.withClientsName(
                        actor.principal().tenant(), name, queues, protocols);
        if (queue == null) {
            // The plugin refuses the request if its queues are not loaded yet.
            topology.objects(actor.principal().tenant(), QueueObject.class).close();
            return guard.answer(Map.of("changed", false), Loss.NONE);
        }
        Topic log = logOf(queue);
        Map<String, Topic> delaying = delayTopics(topology, actor.principal().tenant(), object);
        if (guard.isPreview()) {
            QueueContents contents = queue.contents(Runnable::run).toCompletableFuture().join();
            return guard.answer(
                    Map.of("changed", false),
                    Loss.sum(List.of(ofDeletion(name, contents, log), ofDelayed(delaying))));
        }
        var lost = new AtomicReference<>(Loss.NONE);
        var seal = new AtomicReference<Registration>(() -> {});
        Consumer<QueueContents> check =
                contents -> {
                    Loss loss = ofDeletion(name, contents, log);
                    guard.admit(loss);
                    if (log != null) {
                        // Publishers append to a stream's topic without passing its queue.
                        seal.set(TopicLosses.seal(log));
                        loss = ofDeletion(name, contents, log);
                        guard.admit(loss);
                    }
                    lost.set(loss);
                };
        try (Registration _ = seal(delaying.values())) {
            Loss delayed = ofDelayed(delaying);
            guard.admit(delayed);
            boolean deleted =
                    topology.deleteQueue(
                            actor, name, ifUnused, () -> queue.deleteAfter(check, Runnable::run));
            return guard.answer(
                    Map.of("changed", deleted),
                    Loss.sum(List.of(requireNonNull(lost.get()), delayed)));
        } finally {
            requireNonNull(seal.get()).close();
        }
    }

    private @Nullable Topic logOf(NamedQueue queue) {
        TenantId tenant = queue.spec().tenant();
        String topic = protocols.topicOfQueue(tenant, queue.spec().name());
        return topic == null ? null : topics.find(tenant, topic);
    }

    private static Loss ofDeletion(String name, QueueContents contents, @Nullable Topic log) {
        String noun = "queue '" + name + "'";
        if (log != null) {
            return TopicLosses.ofDeletion(log, noun);
        }
        QueueCounts counts = contents.counts();
        long count = QueueContents.messages(counts);
        String finding =
                "%s has %d messages: %d ready, %d unacknowledged, %d delayed or dead"
                        .formatted(
                                noun,
                                count,
                                counts.ready(),
                                counts.inFlight(),
                                counts.delayed() + counts.dead());
        return new Loss(
                count,
                0,
                count == 0 ? List.of() : List.of(finding),
                contents.ends().entrySet().stream()
                        .map(it -> Loss.mark(name + " " + it.getKey(), it.getValue()))
                        .toList());
    }

    /**
     * Returns the loss by a changed policy. It names no queue, since the caller may not see all.
     */
    Loss ofPolicy(TenantId tenant, List<Tightening> tightenings) {
        return Loss.sum(tightenings.stream().map(it -> of(tenant, it)).toList());
    }

    private Loss of(TenantId tenant, Tightening tightening) {
        NamedQueue queue = queues.find(tenant, tightening.queue());
        QueueCounts counts = queue == null ? null : AdministeredQueue.counts(queue);
        if (queue == null || counts == null) {
            return Loss.NONE;
        }
        String subject = tightening.queue() + " " + tightening.changes();
        Topic log = logOf(queue);
        if (log != null) {
            Loss loss = TopicLosses.ofChange(topics, log, new HashMap<>(tightening.topicConfigs()));
            return Loss.byRule(subject, loss.count(), loss.atRisk(), tightening.changes());
        }
        return Loss.byRule(
                subject,
                beyond(tightening.options(), counts),
                QueueContents.messages(counts),
                tightening.changes());
    }

    /**
     * Returns how many ready messages could exceed the limits now. All count if the oldest has
     * expired, or if their size is unknown.
     */
    private long beyond(QueueOptions limits, QueueCounts counts) {
        long ttlMillis = limits.messageTtlMillis();
        if (ttlMillis >= 0 && clock.wallMillis() - counts.oldestMillis() >= ttlMillis) {
            return counts.ready();
        } else if (limits.overflow() != QueueOptions.Overflow.DROP_HEAD) {
            return 0;
        }
        long fitting = limits.maxMessages() < 0 ? counts.ready() : limits.maxMessages();
        if (limits.maxBytes() >= 0 && counts.meanBytes() != 0) {
            fitting = Math.min(fitting, Math.max(0, limits.maxBytes() / counts.meanBytes()));
        }
        return Math.max(0, counts.ready() - fitting);
    }
}
