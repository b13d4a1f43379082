// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** {@code mortise train} of the distribution, and a start with the cache that it makes. */
@Tag("system")
final class TrainingTest {
    /** What each protocol loads only when it delivers a message, or serves a group. */
    private static final List<String> LOADED_BY_TRAFFIC =
            List.of(
                    "org.apache.kafka.coordinator.group.classic.ClassicGroup",
                    "io.mortise.protocol.kafka.handler.FetchOperation",
                    "io.mortise.protocol.amqp.handler.Deliveries",
                    "io.mortise.protocol.mqtt.handler.PublishHandler");

    /** One test for each collector, since the JVM takes seconds to write a cache. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx512m", "-Xmx2g"})
    void theCacheHoldsEveryProtocolAndServesAMovedHome(String heap, @TempDir Path folder)
            throws Exception {
        TestTools.require("mosquitto_pub", "kcat", "amqp-publish");
        Path staged = BrokerProcess.copyWithoutCache(folder.resolve("staged"));
        String said =
                run(
                        "env",
                        "MORTISE_TRAINING_MESSAGES=300",
                        "MORTISE_JAVA_OPTS=" + heap,
                        "MORTISE_LOGS__DIRECTORIES=[" + folder.resolve("disk") + "]",
                        staged + "/bin/mortise",
                        "train");
        assertThat(said.lines())
                .startsWith(
                        "mqtt: 300 messages sent and received",
                        "kafka: 300 messages sent and received",
                        "amqp: 300 messages sent and received",
                        "admin: 10 messages sent and received",
                        "rocketmq: 300 messages sent and received");
        boolean forClusters = heap.equals("-Xmx2g");
        assertThat(said.contains("replication: 100 entries applied"))
                .as(said)
                .isEqualTo(forClusters);
        try (Stream<Path> caches = Files.list(staged.resolve("lib/cache"))) {
            String cache =
                    Files.readString(
                            caches.filter(it -> it.getFileName().toString().startsWith("kernel"))
                                    .findFirst()
                                    .orElseThrow(),
                            StandardCharsets.ISO_8859_1);
            assertThat(cache.contains("ratis/grpc/server/GrpcLogAppender$StreamObservers"))
                    .isEqualTo(forClusters);
        }
        assertThat(folder.resolve("disk")).as("of the user's broker").doesNotExist();

        Path home = Files.move(staged, folder.resolve("installed"));
        Path classes = folder.resolve("classes.log");
        // With AOTMode=on the JVM ends if it cannot use the cache.
        String options =
                "MORTISE_JAVA_OPTS=-XX:AOTMode=on %s -Xlog:class+load:file=%s"
                        .formatted(heap, classes);
        try (var broker = new BrokerProcess(home, folder.resolve("broker"), "")) {
            broker.under("env", "MORTISE_AOT=on", options).start();
            Tool.run(broker, "mosquitto_pub -t device/number -q 1 -m 1");
            String group =
                    "kcat -b localhost:9092 -G g -X auto.offset.reset=earliest -c 1 -q device";
            assertThat(Tool.run(broker, group)).containsExactly("1");
            String amqp = " -u amqp://127.0.0.1:" + broker.amqpPort();
            Tool.run(broker, "amqp-declare-queue -q work" + amqp);
            Tool.run(broker, "amqp-publish -r work -b 2" + amqp);
            assertThat(Tool.run(broker, "amqp-consume -q work -c 1" + amqp + " cat")).contains("2");

            String loaded = Files.readString(classes);
            for (String name : LOADED_BY_TRAFFIC) {
                assertThat(loaded.lines().filter(line -> line.contains(" " + name + " ")))
                        .singleElement()
                        .asString()
                        .endsWith("source: shared objects file");
            }
            assertThat(
                            run(
                                    "env",
                                    "MORTISE_AOT=on",
                                    "JDK_JAVA_OPTIONS=-Xlog:class+load",
                                    home + "/bin/mortise",
                                    "status",
                                    "--data",
                                    broker.data().toString()))
                    .contains("io.mortise.cli.StatusCommand source: shared objects file");
            broker.command("plugin", "stop", "protocol-kafka");
            assertThat(broker.command("plugin", "doctor"))
                    .as("classes from the cache unload like others")
                    .isEqualTo("nothing is wrong with plugins\n");
        }
    }

    private static String run(String... words) throws IOException, InterruptedException {
        var command = new ProcessBuilder(words).redirectErrorStream(true);
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = command.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
