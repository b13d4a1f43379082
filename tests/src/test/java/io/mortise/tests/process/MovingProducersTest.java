// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.tests.kafka.Stored;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs the promotion and the return of the guide for Kafka while the producers keep running. They
 * know only one address, which leads to Kafka, then to Mortise, and then to Kafka again.
 */
@Tag("system")
@Tag("no-rerun")
final class MovingProducersTest {
    private static final String GUIDE = "docs/migrating-from-kafka.md";
    private static final long TRANSACTION_WAIT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final int kafkaPort = FreePorts.next();
    private final int mortisePort = FreePorts.next();

    /** The port to which the address leads. */
    private volatile int target = kafkaPort;

    @TempDir private Path folder;

    @Test
    void runningProducersLoseNothingWhileNewOnesStart() throws Exception {
        try (var address = new TcpProxy(link -> TcpProxy.to(target).serve(link));
                var kafka = startKafka(address.port());
                var broker = startMortise(address.port());
                var terminal = new Terminal(folder);
                var producers = new RunningProducers(folder, "127.0.0.1:" + address.port())) {
            createTopic(kafka.bootstrap());
            producers.start("first");
            terminal.run(step("link create").replace("kafka.example.com:9092", kafka.bootstrap()));
            producers.awaitProgress();

            switchTo(mortisePort, address, terminal, step("link promote"));
            producers.start("second");
            producers.awaitProgress();

            switchTo(kafkaPort, address, terminal, step("link revert"));
            producers.start("third");
            producers.awaitProgress();

            producers.stop();
            assertStored(producers, kafka.bootstrap());
            List<String> here = Stored.values(broker.bootstrap(), "orders", "read_committed");
            assertThat(here)
                    .as("the producers have written to Mortise, and have left it")
                    .anyMatch(it -> it.startsWith("second-"))
                    .noneMatch(it -> it.startsWith("third-"));
        }
    }

    /** Closes the address, and opens it for the other side once a command has succeeded. */
    private void switchTo(int port, TcpProxy address, Terminal terminal, String command)
            throws Exception {
        address.close();
        long deadline = System.nanoTime() + TRANSACTION_WAIT_NANOS;
        for (ChildProcess run; (run = terminal.start(command)).exitCode() != 0; ) {
            // An interrupted transaction stays open until its timeout, whose marker is growth.
            assertThat(run.output()).containsAnyOf("transaction", "still grows", "uncommitted");
            assertThat(deadline - System.nanoTime()).as(run.output()).isPositive();
        }
        target = port;
        address.reopen();
    }

    /**
     * A switch can separate a record from its acknowledgement, so that its producer repeats it on
     * the other side. That is at most one record of each producer in each of the two switches.
     */
    private static void assertStored(RunningProducers producers, String bootstrap) {
        List<String> stored = Stored.values(bootstrap, "orders", "read_committed");
        for (String name : producers.names()) {
            List<String> acknowledged = producers.acknowledged(name);
            List<String> own = stored.stream().filter(it -> it.startsWith(name + " ")).toList();
            assertThat(own.stream().distinct())
                    .as("%s after %s", name, producers.failures(name))
                    .containsExactlyElementsOf(acknowledged);
            assertThat(own).as(name).hasSizeLessThanOrEqualTo(acknowledged.size() + 2);
        }
    }

    private static String step(String command) throws IOException {
        return Terminal.blocks(GUIDE, "sh").stream()
                .filter(it -> it.contains(command))
                .findFirst()
                .orElseThrow();
    }

    /** The link uses the listener that is not behind the address. */
    private ApacheKafka startKafka(int addressPort) throws Exception {
        int port = FreePorts.next();
        return new ApacheKafka(
                port,
                """
                listeners=PLAINTEXT://127.0.0.1:%1$d,SHARED://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%4$d
                advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,SHARED://127.0.0.1:%3$d
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SHARED:PLAINTEXT,CONTROLLER:PLAINTEXT
                controller.quorum.voters=1@127.0.0.1:%4$d
                transaction.state.log.num.partitions=1
                transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
                """
                        .formatted(port, kafkaPort, addressPort, FreePorts.next()));
    }

    private BrokerProcess startMortise(int addressPort) throws Exception {
        return new BrokerProcess(
                        folder,
                        ("  shared: {protocol: kafka, bind: [127.0.0.1], port: %d, advertised:"
                                        + " '127.0.0.1:%d'}\n")
                                .formatted(mortisePort, addressPort))
                .start();
    }

    private static void createTopic(String bootstrap) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
        }
    }
}
