// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A large state and a large table in the packaged broker with a heap of 1 GB. Prints the times. */
@Tag("deep")
@Tag("system")
@Tag("no-rerun")
class FleetStateTest {
    private BrokerProcess broker;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new BrokerProcess(folder).under("env", "MORTISE_JAVA_OPTS=-Xmx1g").start();
        broker.command(
                "plugin",
                "install",
                Files.write(folder.resolve("sink.jar"), FleetProcessor.bundle()).toString());
        broker.command("topic", "create", "in", "--partitions", "1");
        broker.command("topic", "create", "out", "--config", "cleanup.policy=compact");
        Path config = Files.writeString(folder.resolve("p.yaml"), "plugin: sink\ntopics: [in]\n");
        broker.command("connector", "create", "p", "--config", config.toString());
    }

    @AfterEach
    void stop() throws InterruptedException {
        broker.close();
        assertThat(broker.logs()).noneMatch(it -> it.contains("OutOfMemory"));
    }

    @Test
    void aLargeStateSurvivesAKillAndOneBeyondTheHeapFailsAlone() throws Exception {
        for (int version = 1; version <= 4; version++) {
            run(
                    "put 0 200000 " + version,
                    "put 200000 400000 " + version,
                    "put 400000 600000 " + version);
        }
        run("put 0 10 5", "emit 0 600000 1");
        killAndRun("check 0 10 5");
        run("check 10 600000 4", "delete 200000 400000 0", "put 600000 800000 6");
        killAndRun("absent 200000 400000 0");
        run("check 10 200000 4", "check 400000 600000 4", "check 600000 800000 6");
        growUntilRefused("put", "no memory for the connector's state");
    }

    @Test
    void aLargeTableIsLoadedAfterAKillAndOneBeyondTheHeapFailsAlone() throws Exception {
        broker.command("connector", "update", "p", "--set", "table=out");
        run("emit 0 250000 1", "emit 250000 500000 1", "lookup 0 500000 1");
        killAndRun("lookup 0 500000 1");
        growUntilRefused("emit", "no memory for table out");
    }

    private void growUntilRefused(String verb, String error) throws Exception {
        for (int from = 1_000_000; from < 5_000_000 && !hasFailed(status()); from += 100_000) {
            send(verb + " " + from + " " + (from + 100_000) + " 1");
        }
        assertThat(status().toString()).contains(error, "-Xmx");
        broker.command("topic", "create", "before-the-restart");
        broker.kill();
        broker.start();
        Await.until("it fails again", () -> status().toString().contains(error));
        broker.command("topic", "create", "after-the-restart");
    }

    private void killAndRun(String command) throws Exception {
        broker.kill();
        long startNanos = System.nanoTime();
        broker.start();
        report("start of the broker", startNanos);
        run(command);
    }

    private void run(String... commands) throws Exception {
        for (String command : commands) {
            send(command);
            assertThat(status().path("lastError").asText()).as(command).isEmpty();
        }
    }

    /** Returns when the command is committed, or the connector has failed. */
    private void send(String command) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", broker.bootstrap());
        long startNanos = System.nanoTime();
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            long offset = producer.send(new ProducerRecord<>("in", command)).get().offset();
            Await.until(
                    command,
                    () -> {
                        JsonNode status = status();
                        return hasFailed(status) || status.at("/lag/0/position").asLong() > offset;
                    });
        }
        report(command, startNanos);
    }

    private static boolean hasFailed(JsonNode status) {
        return status.required("state").asText().equals("FAILED");
    }

    private JsonNode status() {
        try {
            return LiveApi.JSON
                    .readTree(broker.command("connector", "status", "p", "-o", "json"))
                    .required("status");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void report(String step, long startNanos) {
        System.out.printf("%s: %d ms%n", step, (System.nanoTime() - startNanos) / 1_000_000);
    }
}
