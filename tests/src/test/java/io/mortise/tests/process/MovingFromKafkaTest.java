// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.spi.testing.Await;
import io.mortise.tests.kafka.Stored;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Runs the commands of the guide in order, while its applications move and return. */
@Tag("system")
@Tag("no-rerun")
final class MovingFromKafkaTest {
    private static final String GUIDE = "docs/migrating-from-kafka.md";
    private static final Duration PAUSE = Duration.ofMillis(500);

    @TempDir private Path folder;

    @Test
    void applicationsMoveAndReturnAndProcessEachRecordOnce() throws Exception {
        Iterator<String> steps = Terminal.blocks(GUIDE, "sh").iterator();
        try (var kafka = new ApacheKafka();
                var broker = new BrokerProcess(folder).start();
                var terminal = new Terminal(folder);
                var applications = new MovingApplications(folder.resolve("state"))) {
            String old = kafka.bootstrap();
            createTopics(old);
            // A purge in the source could outrun the link, and the verification would report a gap.
            startAll(applications, old, false);
            applications.startConsumer("billing", old);
            awaitProgress(applications, old);

            terminal.run(steps.next().replace("kafka.example.com:9092", old));
            terminal.run(steps.next());
            awaitProgress(applications, broker.bootstrap());
            assertThat(terminal.run(steps.next())).contains("the copy equals its source");

            applications.stop("billing");
            terminal.run(steps.next());
            applications.startConsumer("billing", broker.bootstrap());
            awaitProgress(applications, broker.bootstrap());

            assertThat(terminal.start(steps.next()).fails())
                    .contains("'orders' still grows", "group 'audit' still has members")
                    .doesNotContain("group 'billing' still has members");
            String promote = steps.next();
            assertThat(terminal.start(promote).fails()).contains("Stop its producers first");
            // The producer stops last, so that the others move with a backlog.
            applications.stop("audit", "counter", "producer");
            terminal.run(promote);
            startAll(applications, broker.bootstrap(), true);
            awaitProgress(applications, broker.bootstrap());
            assertThat(broker.command("link", "status", "old")).doesNotContain("problem");
            assertPruningSparesPromotedTopics(broker);

            applications.stop("billing", "audit", "counter", "producer");
            terminal.run(steps.next());
            startAll(applications, old, true);
            applications.startConsumer("billing", old);
            awaitProgress(applications, old);

            terminal.run(steps.next());
            assertThat(steps).isExhausted();
            applications.stop("producer");
            awaitProcessed(applications, old, applications.produced());
            applications.stop("billing", "audit", "counter");
            assertProcessedOnce(applications, old);
        }
    }

    private void assertPruningSparesPromotedTopics(BrokerProcess broker) throws IOException {
        Path manifest = Files.writeString(folder.resolve("before.yaml"), "topics: [{name: other}]");
        broker.command("apply", manifest.toString(), "--prune", "--delete-data");
        assertThat(broker.command("topic", "list")).contains("other", "orders", "totals");
    }

    private static void createTopics(String bootstrap) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("orders", 2, (short) 1),
                                    new NewTopic("totals", 2, (short) 1)))
                    .all()
                    .get();
        }
    }

    private static void startAll(
            MovingApplications applications, String bootstrap, boolean purges) {
        applications.startProducer(bootstrap);
        applications.startConsumer("audit", bootstrap);
        applications.startCounter(bootstrap, purges);
    }

    private static void awaitProgress(MovingApplications applications, String bootstrap) {
        awaitProcessed(applications, bootstrap, applications.produced() + 100);
    }

    private static void awaitProcessed(
            MovingApplications applications, String bootstrap, int orders) {
        for (String group : List.of("billing", "audit")) {
            Await.until(
                    group + " with " + orders + " orders",
                    () -> applications.consumedBy(group).size() >= orders);
        }
        Await.until(orders + " totals", PAUSE, () -> totals(bootstrap).size() >= orders);
    }

    private static List<String> totals(String bootstrap) {
        return Stored.values(bootstrap, "totals", "read_committed");
    }

    private static void assertProcessedOnce(MovingApplications applications, String bootstrap) {
        List<Integer> orders = IntStream.range(0, applications.produced()).boxed().toList();
        int remainders = MovingApplications.REMAINDERS;
        assertThat(applications.consumedBy("billing")).containsExactlyInAnyOrderElementsOf(orders);
        assertThat(applications.consumedBy("audit")).containsExactlyInAnyOrderElementsOf(orders);
        assertThat(totals(bootstrap))
                .containsExactlyInAnyOrderElementsOf(
                        orders.stream()
                                .map(it -> it % remainders + " " + (it / remainders + 1))
                                .toList());
    }
}
