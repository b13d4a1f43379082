// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.cli.Main;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Kills the active node of a cluster with mutual TLS, under a Kafka producer that was started once.
 * Prints the time from each kill to the next acknowledgement.
 */
@Tag("deep")
@Tag("no-rerun")
class ClusterFailoverTest {
    private static final int KILLS = 5;
    private static final String TOPIC = "failover";

    private final List<String> acknowledged = new ArrayList<>();

    @Test
    void acknowledgedRecordsSurviveKillsAndAHandover(@TempDir Path folder) throws Exception {
        Path key = folder.resolve("cluster.key");
        var output = new PrintWriter(new StringWriter());
        assertThat(Main.run(output, output, "cluster", "key", key.toString())).isZero();
        try (var cluster = new ClusterProcesses(folder, 3, "", "key: " + key).start();
                var producer = producer(cluster)) {
            List<Long> pausesMillis = new ArrayList<>();
            for (int round = 0; round < KILLS; round++) {
                int active = awaitHealthy(cluster, producer);
                long killedNanos = System.nanoTime();
                cluster.kill(active);
                send(producer);
                pausesMillis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNanos));
                cluster.restart(active);
            }

            int active = awaitHealthy(cluster, producer);
            long stoppedNanos = System.nanoTime();
            assertThat(cluster.stop(active)).isZero();
            send(producer);
            long handoverMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stoppedNanos);

            System.out.printf(
                    "From kill -9 to the next acknowledgement: %s ms; from a clean stop: %d ms%n",
                    pausesMillis, handoverMillis);
            assertThat(cluster.node(active).log()).contains("Handed the leadership over to node");
            assertThat(
                            IntStream.range(0, 3)
                                    .boxed()
                                    .flatMap(it -> cluster.node(it).logs().stream()))
                    .as("an election that did not wait for the timer of Ratis")
                    .anyMatch(it -> it.contains("so this node stands for election"));
            assertThat(KafkaRead.all(cluster.kafkaBootstrap(), TOPIC))
                    .extracting(ConsumerRecord::value)
                    .containsExactlyElementsOf(acknowledged);
        }
    }

    /** Returns a producer that relies on the nodes in the metadata, as clients before 3.8 do. */
    private static KafkaProducer<String, String> producer(ClusterProcesses cluster) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        cluster.kafkaBootstrap(),
                        "metadata.recovery.strategy",
                        "none");
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Waits until all nodes are in sync, writes some records, and returns the active node. */
    private int awaitHealthy(ClusterProcesses cluster, KafkaProducer<String, String> producer)
            throws Exception {
        int active = cluster.awaitInSync();
        for (int i = 0; i < 50; i++) {
            send(producer);
        }
        return active;
    }

    private void send(KafkaProducer<String, String> producer) throws Exception {
        String value = Integer.toString(acknowledged.size());
        producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get();
        acknowledged.add(value);
    }
}
