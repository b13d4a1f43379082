// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Signal;
import io.mortise.kernel.traffic.TrafficReport.ClientUse;
import io.mortise.kernel.traffic.TrafficReport.TopicUse;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Sums the flows of a node's event loops by topic and by client. Thread-safe. */
public final class TrafficRecorder {
    /** Further pairs of topic and protocol, and further clients, are not counted in an interval. */
    static final int MAX_ENTRIES = 50_000;

    /** The number of topics, and of clients, that a broker node reports. */
    private static final int MAX_REPORTED = 5_000;

    /** The number of publishers, and of receivers, that are named for a topic and protocol. */
    private static final int BUSIEST = 5;

    /** The counts of a longer interval are dropped, because they would appear as a peak. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The key of a topic, or of a client's address. */
    private record Key(String tenant, String plugin, String name) {}

    private final Clock clock;
    private final Set<LoopTraffic> loops = ConcurrentHashMap.newKeySet();
    private final RefusedPublishes refusals = new RefusedPublishes();
    private volatile Supplier<List<NodeStream>> brokerNodes = List::of;

    // Guarded by this.
    private Map<Key, TopicSum> topics = new HashMap<>();
    private Map<Key, ClientUse> clients = new HashMap<>();
    private long collectedNanos;

    public TrafficRecorder(Clock clock) {
        this.clock = clock;
        this.collectedNanos = clock.nanoTime();
    }

    /** Starts collecting from an event loop, until the result is closed. */
    public LoopTraffic open(String pluginId, EventExecutor executor) {
        var loop = new LoopTraffic(this, pluginId, executor);
        loops.add(loop);
        return loop;
    }

    void remove(LoopTraffic loop) {
        loops.remove(loop);
    }

    /** Sets the streams to the broker nodes, whose reports {@link #collect} includes. */
    public void includeNodes(Supplier<List<NodeStream>> streams) {
        brokerNodes = streams;
    }

    /** Answers the active node. Called on a broker node, on the stream's event loop. */
    public void serve(NodeStream stream, Executor background) {
        stream.on(
                Signal.TRAFFIC,
                reply ->
                        background.execute(
                                () -> reply.send(collectLocal().limitedTo(MAX_REPORTED))));
        stream.on(Signal.REFUSED_PUBLISHES, reply -> reply.send(refusals.take()));
    }

    /** Ends the interval on all nodes, and returns the reports that arrive in time. Blocks. */
    public List<TrafficReport> collect() {
        List<CompletableFuture<ByteBuf>> requests = ask(Signal.TRAFFIC);
        List<TrafficReport> reports = new ArrayList<>(List.of(collectLocal()));
        await(requests).forEach(body -> reports.add(TrafficReport.read(body)));
        return reports;
    }

    /** Like {@link #collect}, for the publishes that were refused. */
    public List<RefusalReport.Refused> collectRefusals() {
        List<RefusalReport.Refused> all = new ArrayList<>(refusals.take().refused());
        await(ask(Signal.REFUSED_PUBLISHES))
                .forEach(body -> all.addAll(RefusalReport.read(body).refused()));
        return all;
    }

    private List<CompletableFuture<ByteBuf>> ask(Signal signal) {
        return brokerNodes.get().stream().map(it -> it.call(signal)).toList();
    }

    RefusedPublishes refusals() {
        return refusals;
    }

    private TrafficReport collectLocal() {
        await(loops.stream().map(LoopTraffic::collect).toList()).forEach(this::add);
        Map<Key, TopicSum> ofTopics;
        Map<Key, ClientUse> ofClients;
        long intervalNanos;
        synchronized (this) {
            ofTopics = topics;
            ofClients = clients;
            topics = new HashMap<>();
            clients = new HashMap<>();
            intervalNanos = clock.nanoTime() - collectedNanos;
            collectedNanos += intervalNanos;
        }
        return intervalNanos > MAX_INTERVAL_NANOS
                ? TrafficReport.EMPTY
                : new TrafficReport(
                        ofTopics.entrySet().stream()
                                .map(it -> it.getValue().use(it.getKey()))
                                .toList(),
                        List.copyOf(ofClients.values()));
    }

    /** Returns the results that are available within three seconds. */
    private static <T> List<T> await(List<CompletableFuture<T>> results) {
        try {
            CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                    .get(3, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // A blocked loop or an absent node is missing from this interval.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return results.stream()
                .filter(it -> it.state() == Future.State.SUCCESS)
                .map(CompletableFuture::resultNow)
                .toList();
    }

    void add(Collection<Flow> flows) {
        if (!isOverdue()) {
            flows.forEach(it -> add(it.topic(), it.use()));
        }
    }

    /** Returns true if the counts would be dropped, as on a node that no sampler reads. */
    private synchronized boolean isOverdue() {
        return clock.nanoTime() - collectedNanos > MAX_INTERVAL_NANOS;
    }

    private synchronized void add(@Nullable String topic, ClientUse use) {
        var client = new Key(use.tenant(), use.plugin(), use.address());
        if (clients.size() < MAX_ENTRIES || clients.containsKey(client)) {
            clients.merge(client, use, ClientUse::plus);
        }
        Key key = topic == null ? null : new Key(use.tenant(), use.plugin(), topic);
        if (key != null && (topics.size() < MAX_ENTRIES || topics.containsKey(key))) {
            // The number of named clients is bounded too, because one client may use many topics.
            topics.computeIfAbsent(key, _ -> new TopicSum(topics.size() < MAX_REPORTED)).add(use);
        }
    }

    /** The traffic of one protocol in one topic. */
    private static final class TopicSum {
        private final boolean namesClients;
        private final List<ClientUse> publishers = new ArrayList<>(0);
        private final List<ClientUse> receivers = new ArrayList<>(0);
        private Volume volume = Volume.ZERO;

        TopicSum(boolean namesClients) {
            this.namesClients = namesClients;
        }

        void add(ClientUse use) {
            volume = volume.plus(use.volume());
            if (namesClients) {
                offer(publishers, use, Volume::messagesIn);
                offer(receivers, use, Volume::messagesOut);
            }
        }

        private static void offer(
                List<ClientUse> busiest, ClientUse use, ToLongFunction<Volume> figure) {
            for (int i = 0; i < busiest.size(); i++) {
                if (busiest.get(i).address().equals(use.address())) {
                    busiest.set(i, busiest.get(i).plus(use));
                    return;
                }
            }
            if (figure.applyAsLong(use.volume()) > 0) {
                busiest.add(use);
            }
            if (busiest.size() > BUSIEST) {
                busiest.sort(Comparator.comparingLong(it -> -figure.applyAsLong(it.volume())));
                busiest.removeLast();
            }
        }

        TopicUse use(Key key) {
            Map<String, ClientUse> busiest = new HashMap<>();
            receivers.forEach(it -> busiest.put(it.address(), it));
            publishers.forEach(it -> busiest.put(it.address(), it));
            return new TopicUse(
                    key.tenant(), key.name(), key.plugin(), volume, List.copyOf(busiest.values()));
        }
    }
}
