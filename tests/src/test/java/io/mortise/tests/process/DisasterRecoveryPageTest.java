// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.KafkaContent;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.console.Browser;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs the commands of the page on disaster recovery, and checks what its table promises. */
@Tag("system")
final class DisasterRecoveryPageTest {
    private static final String PAGE = "docs/administration/disaster-recovery.md";
    private static final Duration PAUSE = Duration.ofMillis(250);

    @TempDir private Path folder;

    @Test
    void aStandbyHasEverythingThroughADrillASwitchAndADisaster() throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3)) {
            int id = cluster.addStandby();
            BrokerProcess standby = cluster.node(id);
            Path site = standby.data().getParent();
            int first = cluster.start().awaitInSync();
            fill(cluster.node(first));
            try (var terminal = new Terminal(site);
                    var browser = new Browser(cluster.node(first))) {
                assertThat(terminal.run(block(0))).containsPattern("3 .* standby .* s .* yes");
                browser.step("logInByLink", Browser.token(cluster.node(first).command("console")));
                browser.step("seeStandby", "3");

                cluster.stop(id);
                terminal.run("cp -a data drill");
                cluster.restart(id);
                assertThat(terminal.run(block(3))).contains("is now a single node's");
                terminal.run(block(0));

                assertThat(terminal.run(block(2))).contains("node 3 is active");
                cluster.awaitExit((first + 1) % 3);
                cluster.awaitExit((first + 2) % 3);
                cluster.await("the next standby", () -> promotes(cluster.node(first)));
                cluster.await("the last standby", () -> isStandby(standby));
                terminal.run(block(0));

                cluster.kill(first);
                assertThat(terminal.run(block(1))).contains("may be lost", "node 3 is active");
            }
            assertThatAllIsWaiting(standby);
        }
    }

    private static boolean promotes(BrokerProcess node) {
        try {
            return node.command("cluster", "promote", "--planned").contains("is active");
        } catch (IOException notInSyncYet) {
            return false;
        }
    }

    private static boolean isStandby(BrokerProcess node) {
        try {
            return node.command("cluster", "status").contains("STANDBY NODE");
        } catch (IOException reopening) {
            return false;
        }
    }

    @Test
    void aLinkCarriesRecordsAndGroupsButNoSessionsOrQueues() throws Exception {
        Path site = Files.createDirectory(folder.resolve("second"));
        try (var first = new BrokerProcess(folder.resolve("first")).start();
                var second = new BrokerProcess(site).start();
                var terminal = new Terminal(site);
                var browser = new Browser(second)) {
            fill(first);
            ChildProcess.run(
                    "echo forged | kcat -P -t sensors -k door -H m.c=boss -b " + first.bootstrap());
            String create = block(4).replace("first.example.com:9092", first.bootstrap());
            terminal.run(create.replace("source.trusted: true", ""));
            Await.until("the refusal", PAUSE, () -> status(second).contains("Set source.trusted"));
            second.command("connector", "update", "first", "--set", "source.trusted=true");
            for (String topic : List.of("orders", "sensors")) {
                List<String> source = KafkaContent.of(first.bootstrap(), topic);
                Await.until(
                        topic,
                        PAUSE,
                        () -> KafkaContent.of(second.bootstrap(), topic).equals(source));
            }
            assertThat(terminal.run(block(5))).contains("the copy equals its source");
            browser.step("logInByLink", Browser.token(second.command("console")));
            browser.step("seeLink", "first", "billing");

            first.kill();
            assertThat(terminal.run(block(6)))
                    .contains("topic 'orders' is promoted; its last known lag was 0");

            browser.step("seePromoted", "orders");
            produce(second, "3");
            assertThat(billing(second)).containsExactly("2", "3");
            assertThat(second.command("session", "list")).doesNotContain("device");
            assertThat(second.command("queue", "list")).doesNotContain("jobs");
            String replay =
                    "mosquitto_sub -V 5 -q 2 -t '$replay/1h/sensors/#' -C 2 -F '%q %p [%P]' -p ";
            assertThat(ChildProcess.run(replay + second.mqttPort()))
                    .containsExactlyInAnyOrder("2 open []", "1 forged [m.c:boss]");
            assertThat(terminal.run(block(7))).contains("is removed");
        }
    }

    @Test
    void theObjectStoreRestoresTheStateAndTheTieredTopicsAsOfTheLastCycle() throws Exception {
        String store =
                """
                remoteStorage: {store: directory}
                plugins: {storage-directory: {path: "%s"}}
                topics: {defaults: {remote.storage.enable: true}}
                """
                        .formatted(Files.createDirectory(folder.resolve("store")));
        recover(store, block(8), block(9));
    }

    @Test
    void aBackupRestoresEverythingUpToItsCreation() throws Exception {
        recover("", block(10), block(11));
    }

    private void recover(String config, String before, String after) throws Exception {
        try (var broker = new BrokerProcess(folder, config).start();
                var terminal = new Terminal(folder)) {
            fill(broker);
            terminal.run(before);
            produce(broker, "lost");
            broker.kill();
            Files.move(broker.data(), folder.resolve("destroyed"));

            terminal.run(after);
            broker.start();

            assertThatAllIsWaiting(broker);
        }
    }

    private static void assertThatAllIsWaiting(BrokerProcess broker) throws Exception {
        assertThat(billing(broker)).containsExactly("2");
        assertThat(ChildProcess.run(subscriber(broker) + " -C 1")).containsExactly("open");
        assertThat(ChildProcess.run("amqp-get -q jobs" + amqp(broker) + "; echo"))
                .containsExactly("job");
    }

    /** Leaves one message waiting for each of a group, a session and a queue. */
    private static void fill(BrokerProcess broker) throws Exception {
        broker.command("topic", "create", "orders", "--partitions", "1");
        produce(broker, "1");
        assertThat(billing(broker)).containsExactly("1");
        produce(broker, "2");
        ChildProcess.run(subscriber(broker) + " -E");
        ChildProcess.run("mosquitto_pub -t sensors/door -m open -q 2 -p " + broker.mqttPort());
        ChildProcess.run("amqp-declare-queue -d -q jobs" + amqp(broker));
        ChildProcess.run("amqp-publish -p -r jobs -b job" + amqp(broker));
    }

    private static String status(BrokerProcess broker) {
        try {
            return broker.command("link", "status", "first");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void produce(BrokerProcess broker, String value) throws Exception {
        ChildProcess.run("echo " + value + " | kcat -P -t orders -b " + broker.bootstrap());
    }

    private static List<String> billing(BrokerProcess broker) throws Exception {
        return ChildProcess.run(
                "kcat -G billing -X auto.offset.reset=earliest -e -q -b %s orders"
                        .formatted(broker.bootstrap()));
    }

    private static String subscriber(BrokerProcess broker) {
        return "mosquitto_sub -c -i device -t 'sensors/#' -q 1 -p " + broker.mqttPort();
    }

    private static String amqp(BrokerProcess broker) {
        return " -u amqp://127.0.0.1:" + broker.amqpPort();
    }

    private static String block(int index) throws IOException {
        List<String> blocks = Terminal.blocks(PAGE, "sh");
        assertThat(blocks).as("the blocks that these tests run").hasSize(12);
        return blocks.get(index);
    }
}
