// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.CommittedRecords;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Backlogs cross a bad line between an edge and a cluster, with connector-kafka's defaults. */
@Tag("deep")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
class BadLineTest {
    private static final int BYTES_PER_SECOND = 32_000;
    private static final String CLOUD_NAME = "cloud.test";
    private static final String UP = "up";
    private static final String DOWN = "down";

    @TempDir private Path directory;
    private ClusterProcesses cloud;
    private BrokerProcess edge;
    private SlowLine line;

    @BeforeEach
    void start() throws Exception {
        TestTools.require("mosquitto_pub");
        cloud = new ClusterProcesses(directory, 3, "", "electionTimeoutMillis: 3000");
        edge = new BrokerProcess(directory.resolve("edge"));
        List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
        line = new SlowLine(ports, BYTES_PER_SECOND, Duration.ofMillis(200));
        for (int id = 0; id < cloud.size(); id++) {
            Path config = cloud.node(id).data().resolveSibling("conf/mortise.yaml");
            String listener =
                    "listeners:\n  line: {protocol: kafka, port: %d, advertised: '%s'}\n"
                            .formatted(ports.get(id), address());
            Files.writeString(config, Files.readString(config).replace("listeners:\n", listener));
        }
        resolve(CLOUD_NAME);
        edge.under(
                "env",
                "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Dsun.net.inetaddr.ttl=0"
                        + " -Djdk.net.hosts.file="
                        + directory.resolve("hosts"));
        edge.start().command("plugin", "install", "connector-kafka");
        cloud.start().awaitInSync();
    }

    @AfterEach
    void stop() throws Exception {
        try (var _ = cloud;
                var _ = edge) {
            line.close();
        }
    }

    @Test
    void backlogsArriveOnceAndInOrder() throws Exception {
        BrokerProcess active = cloud.node(cloud.awaitActive());
        List<String> telemetry = fill(UP, 3_500, edge, active);
        List<String> commands = fill(DOWN, 2_500, active, edge);
        connector(DOWN, "--set=type=source", "--set=source.topics=" + DOWN);
        connector(UP, "--set=type=sink", "--topics=" + UP);
        measure(telemetry.getFirst().length());

        awaitBatchInFlight();
        line.set(SlowLine.State.CUT);
        resolve("");
        awaitError(UP, "has not answered");
        restoreLine();

        awaitBatchInFlight();
        line.set(SlowLine.State.STALLED);
        awaitError(UP, "has not answered for 3");
        restoreLine();

        awaitBatchInFlight();
        edge.kill();
        resolve("");
        edge.start();
        awaitError(UP, "can be resolved");
        awaitError(DOWN, "can be resolved");
        assertThat(lag()).isBetween(1L, telemetry.size() - 1_000L);
        restoreLine();

        awaitBatchInFlight();
        cloud.kill(cloud.awaitActive());

        awaitBatchInFlight();
        edge.kill();
        edge.start();

        awaitBatchInFlight();
        await("the end of the telemetry", () -> lag() == 0);
        await(
                "the last command",
                () -> CommittedRecords.values(edge.bootstrap(), DOWN).contains(commands.getLast()));
        assertThat(CommittedRecords.values(cloud.kafkaBootstrap(), UP)).isEqualTo(telemetry);
        assertThat(CommittedRecords.values(edge.bootstrap(), DOWN)).isEqualTo(commands);
    }

    /** Prints how much of the line the sink uses, and checks that it sends nothing twice. */
    private void measure(int recordBytes) throws InterruptedException {
        await("the first batch", () -> written() > 0);
        long began = System.nanoTime();
        long firstRecords = written();
        long firstBytes = line.bytesUp();
        await("more than one transaction can carry", () -> written() > 1_200);
        double capacity = (System.nanoTime() - began) / 1e9 * BYTES_PER_SECOND;
        long payload = (written() - firstRecords) * recordBytes;
        long sent = line.bytesUp() - firstBytes;
        System.out.printf(
                "Use of the line: %.0f %% sent, %.0f %% committed payload%n",
                100 * sent / capacity, 100 * payload / capacity);
        assertThat(sent).isLessThan(payload * 5 / 4);
    }

    /** Waits until the sink has committed a batch and sent a part of the next. */
    private void awaitBatchInFlight() throws InterruptedException {
        long records = written();
        await("a commit", () -> written() > records);
        long bytes = line.bytesUp();
        await("the next batch", () -> line.bytesUp() > bytes + BYTES_PER_SECOND);
    }

    private void awaitError(String connector, String text) throws InterruptedException {
        await(text, () -> status(connector).path("lastError").asText().contains(text));
    }

    private void await(String what, ClusterProcesses.Condition condition)
            throws InterruptedException {
        assertThat(cloud.holdsEventually(condition)).as(() -> what + "\n" + edge.log()).isTrue();
    }

    private long written() {
        return status(UP).path("written").asLong();
    }

    private long lag() {
        return status(UP).path("lag").required(0).path("lag").asLong();
    }

    private JsonNode status(String connector) {
        JsonNode status =
                new AdminClient(edge).call("GET", "/connectors/" + connector).findParent("state");
        assertThat(status.path("state").asText()).as(edge::log).isNotEqualTo("FAILED");
        return status;
    }

    private List<String> fill(String topic, int count, BrokerProcess from, BrokerProcess to)
            throws Exception {
        from.command("topic", "create", topic, "--partitions=1");
        to.command("topic", "create", topic, "--partitions=1");
        List<String> values = Readings.of(count);
        Path file = Files.write(directory.resolve(topic), values);
        ChildProcess.run(
                "mosquitto_pub -p %d -q 1 -t %s/a -l < %s".formatted(from.mqttPort(), topic, file));
        return values;
    }

    private void connector(String name, String type, String topics) throws IOException {
        edge.command(
                "connector",
                "create",
                name,
                "--plugin=connector-kafka",
                "--set=bootstrap.servers=" + address(),
                type,
                topics);
    }

    private String address() {
        return CLOUD_NAME + ":" + line.port();
    }

    private void restoreLine() throws IOException {
        resolve(CLOUD_NAME);
        line.set(SlowLine.State.UP);
    }

    /** Sets the only remote name that the edge can resolve. It never asks DNS. */
    private void resolve(String name) throws IOException {
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost " + name + "\n");
    }
}
