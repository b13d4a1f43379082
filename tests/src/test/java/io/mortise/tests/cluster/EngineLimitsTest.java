// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** A batch that an engine refuses must affect only the clients of its topics. */
@Tag("system")
@Tag("no-rerun")
class EngineLimitsTest {
    private static final int MEGABYTE = 1 << 20;
    private static final Map<String, String> IN_MEMORY =
            Map.of(
                    "storage.engine",
                    "memory",
                    "durability",
                    "MEMORY",
                    "max.message.bytes",
                    "8000000");
    private static final String POISON = "no engine can write this";

    @TempDir private Path folder;
    private volatile boolean refusesPoison = true;

    @Test
    void aFullMemoryEngineRefusesRecordsBeforeTheyAreProposed() throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                "plugins: {storage-memory: {maxBytes: " + 4 * MEGABYTE + "}}")
                        .start()) {
            cluster.createTopic("live", IN_MEMORY);
            cluster.createTopic("quiet", IN_MEMORY);
            cluster.createTopic("orders", Map.of());
            cluster.produce("quiet", List.of("kept"));

            assertThat(produceUntilRefused(cluster, 5 * MEGABYTE)).isZero();
            assertThat(produceUntilRefused(cluster, MEGABYTE / 2)).isEqualTo(7);

            cluster.produce("orders", List.of("on disk"));
            cluster.failOver();
            assertThat(cluster.read("quiet")).containsExactly("0=kept");
            assertThat(cluster.read("live")).hasSize(7);
        }
    }

    @Test
    @Tag("deep")
    void aFollowerWithASmallerLimitMakesTheLeaderRefuse() throws Exception {
        try (var cluster =
                new EmbeddedCluster(folder, "plugins: {storage-memory: {maxBytes: 1$NODE000000}}")
                        .start()) {
            cluster.createTopic("live", IN_MEMORY);
            if (cluster.awaitActive() == 0) {
                cluster.failOver();
            }
            cluster.awaitInSync();

            cluster.produce("live", Collections.nCopies(2, "x".repeat(5_100_000)));

            Await.until(
                    "the leader knows",
                    () ->
                            cluster.command(cluster.awaitActive(), "publish live probe")
                                    .contains("on node 0, the memory engine has reached"));
            cluster.awaitInSync();
        }
    }

    @Test
    @Tag("deep")
    void aBatchThatNoNodeCanWriteSuspendsOnlyItsPartitionAndIsKept() throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                "",
                                (_, builder) ->
                                        builder.aroundLogs((_, files) -> new RefusingFiles(files)))
                        .start()) {
            cluster.createTopic("orders", Map.of());
            cluster.createTopic("poisoned", Map.of());

            try (var producer = cluster.producer(Map.of("linger.ms", 60_000))) {
                producer.partitionsFor("poisoned");
                var innocent = producer.send(new ProducerRecord<>("orders", "in the same round"));
                var guilty = producer.send(new ProducerRecord<>("poisoned", POISON));
                producer.flush();
                innocent.get();
                guilty.get();
            }

            Await.until(
                    "the suspension",
                    () -> warnings(cluster).contains("has taken topic 'poisoned'"));
            cluster.produce("orders", List.of("meanwhile"));
            assertThat(cluster.read("orders"))
                    .containsExactly("0=in the same round", "1=meanwhile");

            refusesPoison = false;
            cluster.produce("poisoned", List.of("after the repair"));
            assertThat(cluster.read("poisoned"))
                    .containsExactly("0=" + POISON, "1=after the repair");
        }
    }

    @Test
    @Tag("deep")
    void aQueueDoesNotAppearEmptyWhileItsPartitionIsSuspended() throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                "",
                                (_, builder) ->
                                        builder.aroundLogs((_, files) -> new RefusingFiles(files)))
                        .start()) {
            var publisher = cluster.amqp();
            var channel = publisher.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            channel.basicPublish("", "jobs", null, POISON.getBytes(StandardCharsets.UTF_8));
            Await.until("the suspension", () -> warnings(cluster).contains("has taken topic"));
            publisher.abort();

            assertThatThrownBy(() -> cluster.amqp().createChannel().basicGet("jobs", true))
                    .rootCause()
                    .hasMessageContainingAll("RESOURCE_ERROR", "queue 'jobs' may have messages in");
        }
    }

    private static String warnings(EmbeddedCluster cluster) {
        return cluster.status(cluster.awaitActive()).path("warnings").toString();
    }

    /** Returns the number of acknowledged records. */
    private static int produceUntilRefused(EmbeddedCluster cluster, int bytes)
            throws InterruptedException {
        int acknowledged = 0;
        try (var producer =
                cluster.producer(
                        Map.of(
                                "retries",
                                0,
                                "enable.idempotence",
                                false,
                                "max.request.size",
                                8 * MEGABYTE))) {
            for (; acknowledged < 20; acknowledged++) {
                producer.send(new ProducerRecord<>("live", "x".repeat(bytes))).get();
            }
        } catch (ExecutionException refused) {
            assertThat(refused)
                    .cause()
                    .isInstanceOf(KafkaStorageException.class)
                    .hasMessageContaining("maxBytes");
        }
        return acknowledged;
    }

    /** Makes an engine refuse a batch without having declared a limit. */
    private final class RefusingFiles extends ForwardingFileLayer {
        RefusingFiles(FileLayer files) {
            super(files);
        }

        @Override
        protected StorageFile around(StorageFile file) {
            return new ForwardingFileLayer.File(file) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    check(source);
                    super.write(source, position);
                }

                @Override
                public void write(ByteBuffer[] sources, long position) throws IOException {
                    for (ByteBuffer source : sources) {
                        check(source);
                    }
                    super.write(sources, position);
                }
            };
        }

        private void check(ByteBuffer bytes) throws IOException {
            if (refusesPoison
                    && StandardCharsets.ISO_8859_1
                            .decode(bytes.duplicate())
                            .toString()
                            .contains(POISON)) {
                throw new IOException("the batch is refused");
            }
        }
    }
}
