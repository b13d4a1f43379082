// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration.Health;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Ready means that whoever may connect is served, and goes on to mean it. */
@Timeout(120)
class ReadinessTest {
    private static final String STORAGE = "storage-segment";
    private static final String KAFKA = "protocol-kafka";

    @TempDir private Path data;

    @Test
    void isNotReadyWhereAPortIsTaken() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                var broker =
                        EmbeddedBroker.builder(data)
                                .plugins(STORAGE, "protocol-mqtt")
                                .port("mqtt", taken.getLocalPort())
                                .start()) {
            Health health = broker.administration().health();
            assertThat(health.ready()).isFalse();
            assertThat(health.waitingFor())
                    .containsExactly(
                            "plugin 'protocol-mqtt' has failed: 'mortise plugin list' shows the"
                                    + " cause");

            taken.close();
            broker.plugins().start("protocol-mqtt");
            assertThat(broker.administration().health().ready()).isTrue();
        }
    }

    @Test
    void isNotReadyWhereNobodyCanLogIn() throws Exception {
        try (var broker =
                EmbeddedBroker.builder(data)
                        .config("security:\n  anonymous: false\n")
                        .plugins(STORAGE, "protocol-mqtt")
                        .start()) {
            assertThat(broker.administration().health().waitingFor())
                    .singleElement()
                    .asString()
                    .startsWith("no authenticator runs");
        }
    }

    @Test
    void staysReadyWhileTheFirstConsumerGroupIsMade() throws Exception {
        try (var broker = EmbeddedBroker.builder(data).plugins(STORAGE, KAFKA).start()) {
            Set<Health> seen = ConcurrentHashMap.newKeySet();
            Thread looking =
                    Thread.ofVirtual()
                            .start(
                                    () -> {
                                        while (!Thread.currentThread().isInterrupted()) {
                                            seen.add(broker.administration().health());
                                            Thread.yield();
                                        }
                                    });
            Map<String, Object> config =
                    Map.of(
                            "bootstrap.servers",
                            "127.0.0.1:" + broker.port("kafka"),
                            "group.id",
                            "first");
            try (var consumer =
                    new KafkaConsumer<>(
                            config, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("t"));
                while (consumer.groupMetadata().generationId() < 0) {
                    consumer.poll(Duration.ofMillis(50));
                }
            }
            looking.interrupt();
            looking.join();
            assertThat(seen).isNotEmpty().allMatch(Health::ready);
        }
    }

    @Test
    void doesNotStartIfItCannotStoreThePartitionsState(@TempDir Path other) throws Exception {
        Files.createFile(other.resolve("partitions"));

        assertThatThrownBy(EmbeddedBroker.builder(other).plugins("storage-segment")::start)
                .hasMessageContaining("partitions is not a writable folder");
    }

    @Test
    void doesNotStartIfTheEngineOfItsStateFails(@TempDir Path other) throws Exception {
        var builder = EmbeddedBroker.builder(other).plugins("storage-segment");
        builder.start().close();
        Path lock = other.resolve("logs/segment/lock");
        Files.delete(lock);
        Files.createDirectory(lock);

        assertThatThrownBy(builder::start)
                .hasMessageContaining("queues and sessions need the plugin 'storage-segment'");

        Files.delete(lock);
        try (var broker = builder.start()) {
            assertThat(broker.isActive()).isTrue();
        }
    }
}
