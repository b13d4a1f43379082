// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.S3FaultProxy;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** One partition in a journal group is written faster than a slow MinIO takes its objects. */
@Tag("system")
@Tag("no-rerun")
@Timeout(900)
class RewriteBacklogTest {
    private static final int RECORDS = 320;
    private static final int RECORD_BYTES = 512 << 10;
    private static final String SLOWED = "mortise_remote_producers_slowed{path=\"journal\"}";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void producersAreSlowedOnlyWithoutRoomInAGroupAndThePartitionCatchesUp() throws Exception {
        try (var minio = new MinioBucket(folder);
                var proxy = new S3FaultProxy(minio.port);
                var cluster =
                        new ClusterProcesses(
                                folder,
                                3,
                                "plugins:\n"
                                        + minio.config(2)
                                                .replace(
                                                        "http://127.0.0.1:" + minio.port,
                                                        proxy.endpoint()),
                                "electionTimeoutMillis: 5000")) {
            cluster.addBrokerNode();
            List<Integer> group = cluster.addGroup(1);
            cluster.start().awaitGroups(1);
            MinioBucket.awaitReady(cluster);
            BrokerProcess active = cluster.node(cluster.awaitActive());
            var api = new AdminClient(active);
            active.command(
                    "topic",
                    "create",
                    "hot",
                    "--partitions",
                    "1",
                    "--config",
                    "write.path=journal");

            proxy.delay(Integer.MAX_VALUE);
            produce(cluster);
            proxy.delay(1_500);
            // Each upload outlasts a cycle, so the third one that follows begins late.
            for (int i = 0; i < 3; i++) {
                double stored = api.metric("mortise_remote_stored_bytes");
                cluster.await(
                        "an upload", () -> api.metric("mortise_remote_stored_bytes") > stored);
            }
            proxy.delay(Integer.MAX_VALUE);
            assertThat(api.metric(SLOWED)).isZero();

            for (int id : group) {
                cluster.suspend(id);
            }
            cluster.await("slowed producers", () -> api.metric(SLOWED) == 1);
            assertThat(active.command("remote", "status"))
                    .contains("write.path=journal are slowed");
            for (int id : group) {
                cluster.resume(id);
            }
            cluster.await("the end of the slowing", () -> api.metric(SLOWED) == 0);

            proxy.delay(0);
            cluster.await("the uploads", () -> api.metric("mortise_remote_packed_bytes") == 0);
            assertThat(
                            KafkaRead.all(active.bootstrap(), "hot").stream()
                                    .map(it -> it.value().hashCode()))
                    .containsExactlyElementsOf(
                            IntStream.range(0, RECORDS)
                                    .mapToObj(i -> value(i).hashCode())
                                    .toList());
        }
    }

    private static String value(int number) {
        return "%08d".formatted(number).repeat(RECORD_BYTES / 8);
    }

    private static void produce(ClusterProcesses cluster) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.kafkaBootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("hot", value(i))).get();
            }
        }
    }
}
