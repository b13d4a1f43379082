// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.apache.pulsar.client.api.PulsarClient;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real Pulsar, broker and bookie in one process, that drops what is sent twice. */
final class PulsarServer implements AutoCloseable {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final Path data;
    private final int port;
    private final int webPort = FreePorts.next();
    private final List<String> command;
    private ServerProcess process;

    PulsarServer() throws Exception {
        data = Files.createTempDirectory("mortise-pulsar");
        port = FreePorts.next();
        Path conf =
                Files.writeString(
                        data.resolve("standalone.conf"),
                        """
                        clusterName=standalone
                        brokerServicePort=%d
                        webServicePort=%d
                        bindAddress=127.0.0.1
                        advertisedAddress=127.0.0.1
                        brokerDeduplicationEnabled=true
                        listeningInterface=lo
                        allowLoopback=true
                        managedLedgerDefaultEnsembleSize=1
                        managedLedgerDefaultWriteQuorum=1
                        managedLedgerDefaultAckQuorum=1
                        """
                                .formatted(port, webPort));
        command =
                List.of(
                        "env",
                        "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1",
                        "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                        TestTools.program("pulsar-standalone", "pulsar").toString(),
                        "--config",
                        conf.toString(),
                        "--advertised-address",
                        "127.0.0.1",
                        "--no-functions-worker",
                        "--no-stream-storage",
                        "--bookkeeper-dir",
                        data.resolve("bookkeeper").toString(),
                        "--metadata-dir",
                        data.resolve("metadata").toString(),
                        "--bookkeeper-port",
                        Integer.toString(FreePorts.next()));
        process = ServerProcess.start(data, port, command);
        awaitNamespace();
    }

    private void awaitNamespace() throws Exception {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            try (PulsarClient client = PulsarClient.builder().serviceUrl(url()).build()) {
                client.newProducer().topic("ready").create().close();
                return;
            } catch (IOException notYet) {
                if (System.nanoTime() > deadline) {
                    throw new IOException(process.log(), notYet);
                }
            }
        }
    }

    String url() {
        return "pulsar://127.0.0.1:" + port;
    }

    /** STOP has it answer nothing until CONT. */
    void signal(String name) throws Exception {
        assertThat(
                        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                                .start()
                                .waitFor())
                .isZero();
    }

    /** PUT makes a partitioned topic, POST gives it more partitions. */
    void partitions(String method, String topic, int count) throws Exception {
        set(method, topic + "/partitions", count);
    }

    /** Sets a topic's own limit, which the server does not announce to its clients. */
    void limitMessageSize(String topic, int bytes) throws Exception {
        set("POST", topic + "/maxMessageSize", bytes);
    }

    private void set(String method, String path, int count) throws Exception {
        String uri =
                "http://127.0.0.1:%d/admin/v2/persistent/public/default/%s"
                        .formatted(webPort, path);
        var request =
                HttpRequest.newBuilder(URI.create(uri))
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(Integer.toString(count)))
                        .build();
        try (var http = HttpClient.newHttpClient()) {
            var answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(204);
        }
    }

    /** Returns the number of entries that a subscription has not acknowledged. */
    long backlog(String topic, String subscription) throws IOException {
        String uri =
                "http://127.0.0.1:%d/admin/v2/persistent/public/default/%s/stats"
                        .formatted(webPort, topic);
        try (var stats = URI.create(uri).toURL().openStream()) {
            return new ObjectMapper()
                    .readTree(stats)
                    .requiredAt("/subscriptions/" + subscription + "/msgBacklog")
                    .asLong();
        }
    }

    void stop() throws InterruptedException {
        process.kill();
    }

    void startAgain() throws Exception {
        process = ServerProcess.start(data, port, command);
        awaitNamespace();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        process.kill();
        ServerProcess.delete(data);
    }
}
