// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Tiered topics under kills and at volume. It prints rates and request counts. */
@Tag("deep")
@Timeout(1_200)
@Tag("no-rerun")
class TieredLoadTest {
    private static final String PADDING = "-" + "x".repeat(64 << 10);

    @TempDir private Path folder;

    @Test
    void twentyKillsLoseNothingAndLeaveNoOrphan() throws Exception {
        try (var broker = new TieredBroker(folder, 1)) {
            var random = new Random(1);
            int sent = 0;
            for (int kills = 0; kills < 20; kills++) {
                broker.process.start();
                broker.proxy.requests().clear();
                try (var producer = broker.producer(Map.of())) {
                    for (int requests = 5 + random.nextInt(30);
                            broker.proxy.requests().size() < requests;
                            sent++) {
                        producer.send(new ProducerRecord<>("t", sent + PADDING)).get();
                    }
                    broker.process.kill();
                }
            }
            broker.process.start();
            broker.awaitCold("t");
            broker.process.command("remote", "sync");

            assertThat(broker.process.command("remote", "check")).endsWith(" 0 orphans\n");
            var next = new AtomicInteger();
            KafkaRead.each(
                    broker.process.bootstrap(),
                    "t",
                    it -> assertThat(it.value()).isEqualTo(next.getAndIncrement() + PADDING));
            assertThat(next).hasValue(sent);
        }
    }

    @Test
    void aGigabyteNeedsFewRequests() throws Exception {
        try (var broker = new TieredBroker(folder, 600)) {
            broker.proxy.failEvery(Integer.MAX_VALUE);
            broker.process.under("env", "MORTISE_JAVA_OPTS=-Xmx1g").start();
            for (int round = 0; round < 3; round++) {
                for (boolean tiered : List.of(false, true)) {
                    produceGigabyte(broker, tiered);
                }
            }
            broker.proxy.requests().clear();
            for (int round = 0; round < 3; round++) {
                long startNanos = System.nanoTime();
                read(broker, round * 300, 256);
                System.out.printf(
                        "One cold reader: %.0f MB/s%n", 256e9 / (System.nanoTime() - startNanos));
            }
            try (var readers = Executors.newFixedThreadPool(10)) {
                var all =
                        IntStream.range(0, 10)
                                .mapToObj(
                                        _ ->
                                                CompletableFuture.runAsync(
                                                        () -> read(broker, 900, 64), readers))
                                .toList();
                all.forEach(CompletableFuture::join);
            }
            assertThat(
                            broker.proxy.requests().stream()
                                    .filter(it -> it.startsWith("GET /cold/logs/"))
                                    .map(
                                            it ->
                                                    it.lines()
                                                            .filter(
                                                                    line ->
                                                                            line.matches(
                                                                                    "GET .*|Range:"
                                                                                        + " .*"))
                                                            .toList()))
                    .hasSizeGreaterThan(800)
                    .doesNotHaveDuplicates();
        }
    }

    private static void produceGigabyte(TieredBroker broker, boolean tiered) throws Exception {
        if (broker.api.call("GET", "/topics").findValuesAsText("name").contains("t")) {
            broker.process.command("topic", "delete", "t");
        }
        broker.process.command(
                "topic",
                "create",
                "t",
                "--config",
                "remote.storage.enable=" + tiered,
                "--config",
                "local.retention.ms=-1",
                "--config",
                "local.retention.bytes=32MB",
                "--config",
                "segment.bytes=8MB");
        broker.proxy.requests().clear();
        Duration before = cpu(broker);
        try (var producer = broker.producer(Map.of())) {
            for (int i = 0; i < 1 << 20; i++) {
                var _ = producer.send(new ProducerRecord<>("t", PADDING.substring(0, 1_014)));
            }
        }
        if (tiered) {
            broker.process.command("remote", "sync");
            Await.until(
                    "under 64 MB are local",
                    () ->
                            broker.api
                                            .call("GET", "/topics/t")
                                            .at("/partitionDetails/0/localBytes")
                                            .asLong()
                                    < 64 << 20);
        }
        long puts = broker.proxy.requests().stream().filter(it -> it.startsWith("PUT ")).count();
        System.out.printf(
                "1 GB, tiered %s: %d ms of broker CPU, %d PUTs%n",
                tiered, cpu(broker).minus(before).toMillis(), puts);
        assertThat(puts).isLessThan(300);
    }

    private static Duration cpu(TieredBroker broker) {
        return ProcessHandle.of(broker.process.pid())
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow();
    }

    private static void read(TieredBroker broker, int fromMegabyte, int megabytes) {
        var partition = new TopicPartition("t", 0);
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                broker.process.bootstrap(),
                                "max.poll.records",
                                5_000,
                                "receive.buffer.bytes",
                                1 << 20),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, fromMegabyte * 1_024L);
            while (consumer.position(partition) < (fromMegabyte + megabytes) * 1_024L) {
                assertThat(consumer.poll(Duration.ofSeconds(60))).isNotEmpty();
            }
        }
    }
}
