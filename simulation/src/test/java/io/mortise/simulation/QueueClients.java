// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.loop.DeliveryLoops;
import io.mortise.kernel.delivery.publish.Publisher;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.state.StateFollower;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.simulation.QueuePromises.Known;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A publisher and the consumers of one durable queue, checked by {@link QueuePromises}. They are
 * connected to the newest leader, and a failover is to them what a crash is on a single node.
 */
final class QueueClients {
    private static final String TOPIC = "queued";
    private static final String QUEUE = "q";
    private static final int MAX_CONSUMERS = 3;

    private final ClusterRun run;
    private final RandomGenerator random;
    private final QueuePromises promises;
    private final Map<NodeProcess, Standby> standbys = new HashMap<>();
    private @Nullable Connection connection;

    private record Standby(QueueRegistry registry, StateFollower follower) {}

    QueueClients(ClusterRun run, RandomGenerator random) {
        this.run = run;
        this.random = random;
        this.promises = new QueuePromises(random.nextInt(3) == 0);
    }

    /** Lets a passive node follow the log of the queues, unless it does so already. */
    void follow(NodeProcess passive) {
        standbys.computeIfAbsent(passive, QueueClients::newStandby);
    }

    private static Standby newStandby(NodeProcess node) {
        var registry = new QueueRegistry(node.services(), node.metrics, 1);
        var follower =
                new StateFollower(
                        List.of(registry.stateLog()),
                        node.services(),
                        (topic, index) -> node.logs.findOpen(((BrokerTopic) topic).logId(index)));
        follower.start();
        return new Standby(registry, follower);
    }

    /** Starts the queues of a new leader, and moves the clients to it. */
    void leaderChanged(NodeProcess leader) {
        promises.crashed();
        connection = new Connection(leader);
    }

    /** Creates the queue and its topic. The cluster must have a leader and no faults. */
    void declare() {
        Connection to = Objects.requireNonNull(connection);
        run.await(to.started);
        run.await(
                to.node.topics.create(new TopicSpec(TenantId.DEFAULT, TOPIC, 2, Map.of(), false)));
        QueueOptions options =
                QueueOptions.DEFAULT
                        .withDeliveryLimit(-1)
                        .withOrderedByKey(promises.orderedByKey());
        var spec = new QueueSpec(TenantId.DEFAULT, QUEUE, true, options, Map.of());
        Queue queue = run.await(to.registry.declare(spec, to.node.loop)).queue();
        run.await(queue.addFilter(new AddressFilter(TOPIC + "/#"), to.node.loop));
    }

    void act() {
        if (connection != null && connection.isReady()) {
            connection.act();
        }
    }

    /** Checks that a new consumer receives every message that is not settled. */
    void checkRemainingMessages() {
        Connection to = Objects.requireNonNull(connection);
        run.runUntil("the queues are recovered", to::isReady);
        to.consumers.forEach(Taker::close);
        Taker last = to.newConsumer(Integer.MAX_VALUE / 2);
        last.takeAll();
        run.runUntil("the queue delivers all messages", () -> promises.missing(last).isEmpty());
    }

    private final class Connection {
        final NodeProcess node;
        final QueueRegistry registry;
        final CompletableFuture<Void> started;
        final Publisher publisher;
        final List<Taker> consumers = new ArrayList<>();

        Connection(NodeProcess node) {
            this.node = node;
            Standby standby = standbys.computeIfAbsent(node, QueueClients::newStandby);
            this.registry = standby.registry();
            this.started =
                    standby.follower()
                            .stop()
                            .thenCompose(_ -> registry.start())
                            .toCompletableFuture();
            this.publisher =
                    new DeliveryLoops(node.services())
                            .publisher(
                                    TenantId.DEFAULT,
                                    new LoopTurn(node.loop, node.services().buffers()),
                                    new QueueHistory.NothingRetained(),
                                    _ -> {},
                                    (_, _, _, then) -> then.accept(0));
        }

        boolean isReady() {
            return node.isActive() && started.isDone() && !started.isCompletedExceptionally();
        }

        void act() {
            int choice = random.nextInt(10);
            if (choice < 6) {
                publish();
            } else if (consumers.isEmpty() || (choice == 6 && consumers.size() < MAX_CONSUMERS)) {
                consumers.add(newConsumer(1 + random.nextInt(10)));
            } else if (choice == 7) {
                consumers.remove(random.nextInt(consumers.size())).close();
            } else {
                Runnable done = promises.doneSoFar();
                consumers.getFirst().settled().thenRun(() -> whileConnected(done));
            }
            consumers.forEach(Taker::act);
        }

        private void publish() {
            String address = TOPIC + "/" + random.nextInt(5);
            Known known = promises.published(address);
            run.trace.note("publish", node.term(), 0, known.payload);
            var payload = Unpooled.copiedBuffer(known.payload, UTF_8);
            publisher.publish(
                    new Anybody(),
                    new Message(Address.of(address), payload, List.of(), (byte) 1, false, -1),
                    null,
                    refusal -> {
                        run.trace.note("published", refusal == null ? 1 : 0, 0, known.payload);
                        if (refusal == null) {
                            whileConnected(() -> QueuePromises.acknowledged(known));
                            run.count(ClusterRun.Event.QUEUED_MESSAGE);
                        }
                    },
                    null);
        }

        Taker newConsumer(int prefetch) {
            Queue queue = registry.find(TenantId.DEFAULT, QUEUE);
            if (queue == null) {
                throw new Violation(node + " has lost the queue");
            }
            return new Taker(queue, node.loop, prefetch, promises, random, this::whileConnected);
        }

        private void whileConnected(Runnable event) {
            if (equals(connection) && node.isActive()) {
                run.guarded(event);
            }
        }
    }
}
