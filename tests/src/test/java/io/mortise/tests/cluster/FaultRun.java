// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static java.util.stream.Collectors.joining;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.tests.cluster.History.Fault;
import io.mortise.tests.cluster.HistoryChecker.Violation;
import io.mortise.tests.cluster.Topics.Snapshot;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs the workloads of all protocols against a cluster while a test injects faults, and checks
 * their histories afterwards.
 */
final class FaultRun implements AutoCloseable {
    /** Shortens the brokers' intervals that would otherwise dominate the time of a round. */
    static final String BROKER_CONFIG =
            """
            plugins:
              protocol-kafka:
                group.consumer.heartbeat.interval.ms: 500
                group.consumer.min.heartbeat.interval.ms: 500
                group.share.heartbeat.interval.ms: 500
                group.share.min.heartbeat.interval.ms: 500
              protocol-rocketmq:
                transactionTimeOut: 1000
                transactionCheckInterval: 1000
                transactionCheckMax: 10000
            """;

    private static final int MAX_HANDOVERS_PER_NODE = 3;

    private final ClusterProcesses cluster;
    private final Topics topics;
    private final List<Workload> workloads = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();

    FaultRun(ClusterProcesses cluster) {
        this.cluster = cluster;
        this.topics = new Topics(cluster);
    }

    /** Starts the clients, and waits until each has made progress. */
    void start(PostgresServer postgres, Path directory) throws Exception {
        var kafka = new KafkaWorkloads(cluster, topics);
        var mqtt = new MqttWorkloads(cluster, topics);
        var rocketMq = new RocketMqWorkloads(cluster, topics);
        workloads.addAll(
                List.of(
                        kafka.idempotent(),
                        kafka.transactions(),
                        kafka.delayed(),
                        kafka.shareGroup(),
                        mqtt.atLeastOnce(),
                        mqtt.exactlyOnce(),
                        mqtt.retained(),
                        new AmqpWorkloads(cluster, topics).confirms(),
                        rocketMq.pop(),
                        rocketMq.held(),
                        JdbcSinkWorkload.create(cluster, topics, postgres, directory)));
        workloads.stream().filter(Workload::consumesLive).forEach(it -> it.consumer().start());
        awaitAll("the consumers to open", it -> !it.consumesLive() || it.consumer().hasOpened());
        workloads.forEach(it -> it.publisher().start());
        awaitProgress(recordFault("the start"));
    }

    /** Sets the pause after each step of a publisher, which holds between bursts. */
    void pacePublishers(Duration interval) {
        workloads.forEach(it -> it.publisher().setStepInterval(interval));
    }

    /**
     * Lets the publishers send at full speed until the next fault, so that it finds messages in
     * flight. Returns when each has an acknowledgement.
     */
    void beginBurst() throws InterruptedException {
        workloads.forEach(it -> it.publisher().setBursting(true));
        var now = new Fault("the start of a burst", System.nanoTime());
        awaitPublishers(now);
    }

    /** Records that a fault is in effect now. Only later sends count as progress after it. */
    Fault recordFault(String description) {
        workloads.forEach(it -> it.publisher().setBursting(false));
        var fault = new Fault(description, System.nanoTime());
        faults.add(fault);
        return fault;
    }

    void accept(LostEnd loss) {
        workloads.forEach(it -> it.accept(loss));
    }

    /** Waits until each publisher has an acknowledgement of a message sent after the fault. */
    void awaitPublishers(Fault fault) throws InterruptedException {
        awaitAll(
                "acknowledgements after " + fault.description(),
                it -> HistoryChecker.nextAcknowledgementNanos(it.history(), fault).isPresent());
    }

    /** Waits until all clients have made progress after the fault, and prints how long it took. */
    void awaitProgress(Fault fault) throws InterruptedException {
        awaitProgress(fault, _ -> true);
        var text = new StringBuilder("Seconds after " + fault.description());
        text.append(" to the next acknowledgement and delivery:\n");
        for (Workload workload : workloads) {
            History history = workload.history();
            text.append(
                    "  %-20s %6s %6s\n"
                            .formatted(
                                    workload.topic(),
                                    seconds(
                                            fault,
                                            HistoryChecker.nextAcknowledgementNanos(
                                                    history, fault)),
                                    seconds(
                                            fault,
                                            HistoryChecker.nextDeliveryNanos(history, fault))));
        }
        System.out.print(text);
    }

    /** Waits until all clients have made progress from now on. */
    void awaitFurtherProgress() throws InterruptedException {
        var now =
                new Fault("the recovery from " + faults.getLast().description(), System.nanoTime());
        awaitProgress(now, _ -> true);
    }

    /** Waits for the progress of all publishers, and of the consumers of the selected topics. */
    void awaitProgress(Fault fault, Predicate<String> consumed) throws InterruptedException {
        awaitPublishers(fault);
        awaitAll(
                "deliveries after " + fault.description(),
                it ->
                        !it.consumesLive()
                                || !consumed.test(it.topic())
                                || HistoryChecker.nextDeliveryNanos(it.history(), fault)
                                        .isPresent());
    }

    private static String seconds(Fault fault, OptionalLong nanos) {
        return nanos.isEmpty() ? "-" : "%.1f".formatted((nanos.getAsLong() - fault.nanos()) / 1e9);
    }

    /** Stops the clients once the consumers have caught up, and checks the histories. */
    void stopAndCheck() throws InterruptedException {
        workloads.forEach(it -> it.publisher().stop());
        awaitAll("the publishers to finish", it -> it.publisher().hasFinished());
        workloads.stream().filter(it -> !it.consumesLive()).forEach(it -> it.consumer().start());
        // After a timeout, the checker names the messages that are missing.
        var _ =
                cluster.holdsEventually(
                        () ->
                                workloads.stream()
                                        .map(Workload::history)
                                        .allMatch(HistoryChecker::isDrained));
        loops().forEach(ClientLoop::close);
        awaitAll(
                "the clients to close",
                it -> it.publisher().hasEnded() && it.consumer().hasEnded());
        System.out.println(summary(workloads));

        Snapshot committed = topics.read(cluster.awaitActive(), IsolationLevel.READ_COMMITTED);
        List<Violation> violations = new ArrayList<>();
        for (Workload workload : workloads) {
            History history = workload.history(committed.stored(workload.topic()));
            violations.addAll(HistoryChecker.check(history, faults));
        }
        requireNone(violations);
    }

    /**
     * Stops the active node repeatedly, until all nodes have served the same records at the same
     * offsets. All nodes must be running, and the clients must have stopped.
     */
    void compareReplicas() throws IOException, InterruptedException {
        int active = cluster.awaitInSync();
        Map<IsolationLevel, Snapshot> expected = new EnumMap<>(IsolationLevel.class);
        for (IsolationLevel isolation : IsolationLevel.values()) {
            expected.put(isolation, topics.read(active, isolation));
        }
        Queue<Integer> stopped = new ArrayDeque<>();
        Set<Integer> compared = new HashSet<>(Set.of(active));
        for (int handovers = 0; compared.size() < cluster.size(); handovers++) {
            if (handovers == MAX_HANDOVERS_PER_NODE * cluster.size()) {
                throw cluster.failure("Only the nodes " + compared + " have become active");
            }
            // Nodes that were stopped before start only when the majority needs them. Their logs
            // lack the last term, so they cannot win the election, and another node has its turn.
            cluster.stop(active);
            stopped.add(active);
            if (stopped.size() > cluster.size() / 2) {
                cluster.restart(stopped.remove());
            }
            active = cluster.awaitActive();
            for (IsolationLevel isolation : IsolationLevel.values()) {
                String name = "node " + active + ", " + isolation;
                compare(name, expected.get(isolation), topics.read(active, isolation));
            }
            compared.add(active);
        }
    }

    private void compare(String name, Snapshot expected, Snapshot actual) {
        List<Violation> violations = new ArrayList<>();
        for (TopicPartition partition : expected.records().keySet()) {
            violations.addAll(
                    HistoryChecker.compareReplicas(
                            partition + " on " + name,
                            expected.describe(partition),
                            actual.describe(partition)));
        }
        requireNone(violations);
    }

    private void requireNone(List<Violation> violations) {
        if (!violations.isEmpty()) {
            throw cluster.failure(
                    violations.stream().map(Violation::toString).collect(joining("\n")));
        }
    }

    private void awaitAll(String what, Predicate<Workload> condition) throws InterruptedException {
        if (!cluster.holdsEventually(() -> workloads.stream().allMatch(condition))) {
            List<Workload> stuck = workloads.stream().filter(condition.negate()).toList();
            throw cluster.failure("Timed out waiting for " + what + ":\n" + summary(stuck));
        }
    }

    private static String summary(List<Workload> workloads) {
        return workloads.stream().map(Workload::toString).collect(joining("\n"));
    }

    private List<ClientLoop> loops() {
        return workloads.stream().flatMap(it -> Stream.of(it.publisher(), it.consumer())).toList();
    }

    @Override
    public void close() {
        loops().forEach(ClientLoop::abort);
    }
}
