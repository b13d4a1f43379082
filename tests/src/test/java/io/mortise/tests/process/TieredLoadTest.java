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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tiered topics under kills and at volume. It prints rates and request counts. */
@Tag("deep")
@Timeout(1_200)
@Tag("no-rerun")
class TieredLoadTest {
    private static final String PADDING = "-" + "x".repeat(64 << 10);
    private static final Pattern RANGED_GET =
            Pattern.compile("(?s)GET (/cold/logs/\\S+).*Range: bytes=(\\d+)-(\\d+)");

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
            List<Download> downloads = downloads(broker);
            assertThat(downloads.stream().mapToLong(Download::bytes).sum())
                    .isGreaterThan(800L << 20);
            assertThat(downloads).hasSizeLessThan(300);
            for (Download one : downloads) {
                assertThat(downloads).filteredOn(one::overlaps).containsExactly(one);
            }
        }
    }

    /** A request for the bytes of a data object from {@code first} to {@code last}. */
    private record Download(String key, long first, long last) {
        long bytes() {
            return last - first + 1;
        }

        boolean overlaps(Download other) {
            return key.equals(other.key) && first <= other.last && other.first <= last;
        }
    }

    /** Omits the probes of one byte, and the requests for whole indexes. */
    private static List<Download> downloads(TieredBroker broker) {
        return broker.proxy.requests().stream()
                .flatMap(it -> RANGED_GET.matcher(it).results())
                .map(
                        it ->
                                new Download(
                                        it.group(1),
                                        Long.parseLong(it.group(2)),
                                        Long.parseLong(it.group(3))))
                .filter(it -> it.bytes() > 1 && it.bytes() < 64 << 20)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 30})
    void aReaderOfEightyPartitionsDownloadsThemAboutOnce(int cacheBytes) throws Exception {
        try (var broker =
                new TieredBroker(
                        BrokerProcess.distribution(),
                        folder,
                        600,
                        "storage-tiered: {cacheBytes: " + cacheBytes + "}")) {
            broker.proxy.failEvery(Integer.MAX_VALUE);
            broker.process.start();
            fillLocally(broker, 80, 1_600);
            upload(broker);
            var records = new AtomicInteger();
            KafkaRead.each(broker.process.bootstrap(), "t", _ -> records.incrementAndGet());
            assertThat(records).hasValue(1_600 << 10);
            double ratio =
                    downloads(broker).stream().mapToLong(Download::bytes).sum()
                            / broker.api.call("GET", "/remote").path("remoteBytes").asDouble();
            System.out.printf(
                    "80 partitions, cacheBytes %d: downloaded %.2f times their size%n",
                    cacheBytes, ratio);
            assertThat(ratio).isBetween(1.0, 1.2);
        }
    }

    /**
     * The property {@code mortise.compare} may name another distribution, which then takes turns
     * with this one.
     */
    @Test
    void uploadsAndReadsAGigabyte() throws Exception {
        List<Path> homes =
                Stream.concat(
                                Stream.ofNullable(System.getProperty("mortise.compare"))
                                        .map(Path::of),
                                Stream.of(BrokerProcess.distribution()))
                        .toList();
        for (int run = 0; run < 3 * homes.size(); run++) {
            Path home = homes.get(run % homes.size());
            try (var broker = new TieredBroker(home, folder.resolve("run-" + run), 600, "")) {
                broker.proxy.failEvery(Integer.MAX_VALUE);
                broker.process.under("env", "MORTISE_JAVA_OPTS=-Xmx1g", "MORTISE_AOT=off").start();
                for (int megabytes : List.of(256, 1_024)) {
                    fillLocally(broker, 1, megabytes);
                    Duration filled = cpu(broker);
                    upload(broker);
                    Duration uploaded = cpu(broker);
                    long startNanos = System.nanoTime();
                    read(broker, 0, megabytes);
                    System.out.printf(
                            "%s, %d MB: upload %d ms of CPU, cold read %d ms at %.0f MB/s%n",
                            home.getFileName(),
                            megabytes,
                            uploaded.minus(filled).toMillis(),
                            cpu(broker).minus(uploaded).toMillis(),
                            megabytes * 1e9 / (System.nanoTime() - startNanos));
                    broker.process.command("topic", "delete", "t");
                }
            }
        }
    }

    private static void fillLocally(TieredBroker broker, int partitions, int megabytes)
            throws Exception {
        broker.process.command(
                "topic",
                "create",
                "t",
                "--partitions",
                Integer.toString(partitions),
                "--config",
                "remote.storage.enable=false",
                "--config",
                "durability=OS");
        try (var producer = broker.producer(Map.of("batch.size", 128 << 10, "linger.ms", 100))) {
            for (int i = 0; i < megabytes << 10; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "t", i % partitions, null, PADDING.substring(0, 1_014)));
            }
        }
    }

    /** It asks rarely, because the answers count as the broker's processor time. */
    private static void upload(TieredBroker broker) throws Exception {
        broker.process.command("topic", "config", "t", "--set", "remote.storage.enable=true");
        while (broker.api.call("GET", "/remote").path("uploadLagBytes").asLong() > 0) {
            TimeUnit.SECONDS.sleep(2);
        }
        broker.awaitCold("t");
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
