// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.BrokerProcess;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three transacted consumers copy the numbered messages of seven groups to another queue, and roll
 * back every 50th, while brokers are killed.
 */
@Tag("system")
@Tag("no-rerun")
@Timeout(1800)
class GroupsAcrossFaultsTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int GROUPS = 7;
    private static final int MESSAGES_PER_FAULT = 300;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final AtomicInteger received = new AtomicInteger();
    private volatile boolean stopping;

    private interface Fault {
        void inject() throws Exception;
    }

    @Test
    void killsLoseNothingAndReorderNoGroup() throws Exception {
        try (var broker = new BrokerProcess(folder, "").start()) {
            run(
                    List.of(broker.amqpPort()),
                    DEEP ? 20 : 2,
                    () -> {
                        broker.kill();
                        broker.start();
                    });
        }
    }

    @Test
    void failoversLoseNothingAndReorderNoGroup() throws Exception {
        try (var cluster =
                new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 4000").start()) {
            var ports = new ArrayList<>(cluster.ports(BrokerProcess::amqpPort));
            Collections.swap(ports, 0, cluster.awaitInSync()); // Passive nodes listen later.
            run(
                    ports,
                    DEEP ? 5 : 1,
                    () -> {
                        int active = cluster.awaitInSync();
                        cluster.kill(active);
                        cluster.awaitActive();
                        cluster.restart(active);
                    });
        }
    }

    private static boolean isBad(int number) {
        return number % 50 == 49;
    }

    /** A small prefetch keeps the kills from using up the attempts of messages that wait. */
    private static JMSContext connect(int port, int sessionMode) {
        return new JmsConnectionFactory(
                        "amqp://127.0.0.1:"
                                + port
                                + "?jms.connectTimeout=60000&jms.prefetchPolicy.all=5")
                .createContext(sessionMode);
    }

    private void run(List<Integer> ports, int faults, Fault fault) throws Exception {
        int count = (faults + 1) * MESSAGES_PER_FAULT;
        try (JMSContext context = connect(ports.getFirst(), JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < count; i++) {
                context.createProducer()
                        .setProperty("JMSXGroupID", "group-" + i % GROUPS)
                        .send(context.createQueue("work"), i);
            }
            context.commit();
        }
        List<Integer> done = new ArrayList<>();
        List<Integer> parked = new ArrayList<>();
        try (var threads = Executors.newCachedThreadPool()) {
            var workers =
                    IntStream.range(0, 3).mapToObj(_ -> threads.submit(() -> work(ports))).toList();
            try {
                for (int i = 0; i < faults; i++) {
                    int target = Math.min(count, received.get() + MESSAGES_PER_FAULT / 2);
                    Await.until("further messages", () -> received.get() >= target);
                    fault.inject();
                }
                read(ports, "done", done, () -> done.size() == count - count / 50);
                read(
                        ports,
                        "work.DLQ",
                        parked,
                        () -> parked.stream().distinct().count() == count / 50);
            } finally {
                stopping = true;
            }
            for (var worker : workers) {
                worker.get();
            }
        }
        assertThat(parked).allMatch(GroupsAcrossFaultsTest::isBad);
        for (int i = 0; i < GROUPS; i++) {
            int group = i;
            assertThat(done.stream().filter(it -> it % GROUPS == group))
                    .containsExactlyElementsOf(
                            IntStream.range(0, count)
                                    .filter(it -> it % GROUPS == group && !isBad(it))
                                    .boxed()
                                    .toList());
        }
    }

    private void work(List<Integer> ports) {
        for (int attempt = 0; !stopping; attempt++) {
            try (JMSContext context =
                    connect(ports.get(attempt % ports.size()), JMSContext.SESSION_TRANSACTED)) {
                JMSConsumer consumer = context.createConsumer(context.createQueue("work"));
                while (!stopping) {
                    Integer number = consumer.receiveBody(Integer.class, 200);
                    if (number != null && isBad(number)) {
                        context.rollback();
                    } else if (number != null) {
                        context.createProducer().send(context.createQueue("done"), number);
                        context.commit();
                        received.incrementAndGet();
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                    }
                }
            } catch (JMSRuntimeException _) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
            }
        }
    }

    private static void read(
            List<Integer> ports, String queue, List<Integer> into, BooleanSupplier complete) {
        try (JMSContext context = connectToAny(ports)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            do {
                Integer number = consumer.receiveBody(Integer.class, Amqp10Fixture.WAIT_MILLIS);
                assertThat(number).as("message %d of %s", into.size(), queue).isNotNull();
                into.add(number);
            } while (!complete.getAsBoolean());
        }
    }

    private static JMSContext connectToAny(List<Integer> ports) {
        String uris =
                ports.stream().map(it -> "amqp://127.0.0.1:" + it).collect(Collectors.joining(","));
        return new JmsConnectionFactory("failover:(" + uris + ")?jms.connectTimeout=60000")
                .createContext();
    }
}
