// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.distribution.Shipped;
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

import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Two JMS clients move numbered messages between two queues while brokers are killed or upgraded.
 * Each move adds 1 to the message's count of hops, and is logged to a third queue in the same
 * transaction.
 */
@Tag("system")
@Tag("no-rerun")
@Timeout(1800)
class TransactedMovesTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int MESSAGES = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** The moves whose commit has succeeded, as number and hop. */
    private final Set<String> committed = ConcurrentHashMap.newKeySet();

    private volatile boolean stopping;

    private interface Fault {
        void inject() throws Exception;
    }

    @Test
    void killsLoseAndDoubleNothing() throws Exception {
        try (var broker = new BrokerProcess(folder).start()) {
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
    void failoversLoseAndDoubleNothing() throws Exception {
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

    @Test
    void upgradesOfThePluginLoseNothingAndLeakNoClassLoader() throws Exception {
        try (var broker = new BrokerProcess(folder).start()) {
            var round = new AtomicInteger();
            run(
                    List.of(broker.amqpPort()),
                    DEEP ? 20 : 2,
                    () -> {
                        Path jar =
                                Files.copy(
                                        Shipped.bundle("protocol-amqp"),
                                        folder.resolve(round.incrementAndGet() + ".jar"));
                        try (var contents = FileSystems.newFileSystem(jar)) {
                            Files.writeString(contents.getPath("round"), round.toString());
                        }
                        broker.command("plugin", "upgrade", jar.toString());
                    });
            assertThat(broker.command("plugin", "doctor")).startsWith("nothing is wrong");
        }
    }

    private static JMSContext connect(int port, int sessionMode) {
        return new JmsConnectionFactory("amqp://127.0.0.1:" + port + "?jms.connectTimeout=60000")
                .createContext(sessionMode);
    }

    private void run(List<Integer> ports, int faults, Fault fault) throws Exception {
        try (JMSContext context = connect(ports.getFirst(), JMSContext.SESSION_TRANSACTED)) {
            IntStream.range(0, MESSAGES)
                    .forEach(
                            it ->
                                    context.createProducer()
                                            .send(context.createQueue("left"), it + " 0"));
            context.commit();
        }
        var lastPort = new AtomicInteger();
        try (var threads = Executors.newCachedThreadPool()) {
            var movers =
                    List.of(
                            threads.submit(() -> move(ports, "left", "right", lastPort)),
                            threads.submit(() -> move(ports, "right", "left", lastPort)));
            try {
                for (int i = 0; i < faults; i++) {
                    awaitMoves();
                    fault.inject();
                }
                awaitMoves();
            } finally {
                stopping = true;
            }
            for (var mover : movers) {
                mover.get();
            }
        }
        verify(lastPort.get());
    }

    private void awaitMoves() {
        int target = committed.size() + MESSAGES;
        Await.until("further moves", () -> committed.size() >= target);
    }

    private void move(List<Integer> ports, String from, String to, AtomicInteger lastPort) {
        for (int attempt = 0; !stopping; attempt++) {
            int port = ports.get(attempt % ports.size());
            try (JMSContext context = connect(port, JMSContext.SESSION_TRANSACTED)) {
                JMSConsumer consumer = context.createConsumer(context.createQueue(from));
                while (!stopping) {
                    List<String> moves =
                            Stream.generate(() -> consumer.receiveBody(String.class, 50))
                                    .limit(5)
                                    .takeWhile(Objects::nonNull)
                                    .map(it -> field(it, 0) + " " + (field(it, 1) + 1))
                                    .toList();
                    moves.forEach(
                            it ->
                                    context.createProducer()
                                            .send(context.createQueue(to), it)
                                            .send(context.createQueue("moves"), it));
                    context.commit();
                    lastPort.set(port);
                    moves.forEach(
                            it ->
                                    assertThat(committed.add(it))
                                            .as("move %s is committed once", it)
                                            .isTrue());
                }
            } catch (JMSRuntimeException _) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
            }
        }
    }

    private static int field(String move, int index) {
        return Integer.parseInt(move.split(" ", -1)[index]);
    }

    private void verify(int port) {
        try (JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE)) {
            List<String> last =
                    Stream.of("left", "right")
                            .flatMap(
                                    it ->
                                            Amqp10Fixture.drain(context, context.createQueue(it))
                                                    .stream())
                            .toList();
            assertThat(last.stream().map(it -> field(it, 0)).sorted().toList())
                    .isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
            List<String> expected =
                    last.stream()
                            .flatMap(
                                    it ->
                                            IntStream.rangeClosed(1, field(it, 1))
                                                    .mapToObj(hop -> field(it, 0) + " " + hop))
                            .sorted()
                            .toList();
            assertThat(
                            Amqp10Fixture.drain(context, context.createQueue("moves")).stream()
                                    .sorted()
                                    .toList())
                    .isEqualTo(expected);
            System.out.println(
                    "Moves: "
                            + expected.size()
                            + ", of which "
                            + committed.size()
                            + " were confirmed");
            expected.forEach(committed::remove);
            assertThat(committed).as("committed moves that are lost").isEmpty();
        }
    }
}
