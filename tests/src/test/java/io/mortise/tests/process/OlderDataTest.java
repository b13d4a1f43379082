// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * What an older release kept is served by this one: the data directory of each release, as {@link
 * KeptData}, {@link KeptQueues} and the {@link KeptFeature}s filled it and SIGKILL left it, lies in
 * {@code src/test/data}. The newest state is among them, made by the test itself. {@code
 * .ci/fixture} adds a release's.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class OlderDataTest {
    private static final Path KEPT = Path.of("src", "test", "data");
    private static final Path KEPT_WITH_RATIS = KEPT.resolve("ratis");
    private static final Set<String> MADE_ANEW = Set.of("cache", "bundle-cache");

    /** The prefix of RocksDB's diagnostic logs, which hold no data but name local paths. */
    private static final String ROCKSDB_DIAGNOSTICS = "logs/rocksdb/db/LOG";

    private static final String NEWEST = "this build";
    private static final String WITHOUT_QUEUES = "0.1.0.zip";
    private static final Set<String> BEFORE_0_4 = Set.of("0.1.0.zip", "0.2.0.zip", "0.3.0.zip");
    private static final String BEFORE_0_5 = "0.4.0.zip";

    /**
     * The settings for fixtures from 0.4.0 on. The session index is kept on disk, Kafka's offsets
     * and transactional ids last a hundred years, and clients need not wait for the broker's
     * timers.
     */
    private static final String CONFIG =
            """
            state:
              index: rocksdb
            plugins:
              protocol-kafka:
                offsets.retention.minutes: 52560000
                transactional.id.expiration.ms: 3153600000000
                transaction.state.log.num.partitions: 2
                group.share.heartbeat.interval.ms: 50
                group.share.min.heartbeat.interval.ms: 50
              protocol-rocketmq:
                transactionTimeOut: 100
                transactionCheckInterval: 100
                transactionCheckMax: 10000
            """;

    /** Lets retention move the messages of {@link KeptOrder} without a long wait. */
    private static final String QUICK_RETENTION = "logs: {retentionCheckSeconds: 1}\n";

    @TempDir private Path directory;
    private BrokerProcess broker;

    @BeforeAll
    static void tools() {
        TestTools.require("mosquitto_pub", "mosquitto_sub");
    }

    static Stream<String> releases() throws IOException {
        return releasesIn(KEPT);
    }

    static Stream<String> releasesWithRatis() throws IOException {
        return releasesIn(KEPT_WITH_RATIS);
    }

    private static Stream<String> releasesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            List<String> kept =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".zip"))
                            .sorted()
                            .toList();
            return Stream.concat(kept.stream(), Stream.of(NEWEST));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void whatAReleaseKeptIsServed(String release) throws Exception {
        Path zip = release.equals(NEWEST) ? fill() : KEPT.resolve(release);
        boolean hasFeatures = !BEFORE_0_4.contains(release);
        broker = new BrokerProcess(directory.resolve("later"), hasFeatures ? CONFIG : "");
        unzip(zip, broker.data());
        broker.start();
        assertThat(shards("__mortise_sessions")).isEqualTo(IntStream.range(0, 16).boxed().toList());
        KeptData data = new KeptData(broker);
        KeptQueues queues = new KeptQueues(broker);
        boolean hasQueues = !release.equals(WITHOUT_QUEUES);
        List<KeptFeature> features = hasFeatures ? features(broker, release) : List.of();
        data.check();
        if (hasQueues) {
            queues.check();
        }
        for (KeptFeature feature : features) {
            feature.check();
        }

        broker.stop();
        broker.start();
        data.checkAgain();
        if (hasQueues) {
            queues.checkAgain();
        }
        for (KeptFeature feature : features) {
            feature.checkAgain();
        }
        assertThat(broker.command("storage", "check")).doesNotContainIgnoringCase("damaged");
    }

    @ParameterizedTest
    @MethodSource("releasesWithRatis")
    void dataWithMetadataInRatisIsServed(String release) throws Exception {
        Path zip = release.equals(NEWEST) ? fillWithRatis() : KEPT_WITH_RATIS.resolve(release);
        broker = new BrokerProcess(directory.resolve("later"), ratisConfig());
        unzip(zip, broker.data());
        assertThat(broker.data().resolve("metadata-group")).isNotEmptyDirectory();
        broker.start();
        KeptData data = new KeptData(broker);
        KeptQueues queues = new KeptQueues(broker);
        data.check();
        queues.check();
        new AdminClient(broker).createTopic("added");

        broker.stop();
        broker.start();
        data.checkAgain();
        queues.checkAgain();
        assertThat(shards("added")).hasSize(1);
    }

    /**
     * Returns the features in the fixture of a release from 0.4.0 on. The first and the last must
     * keep their places.
     */
    private static List<KeptFeature> features(BrokerProcess broker, String release) {
        List<KeptFeature> features =
                new ArrayList<>(
                        List.of(
                                new KeptSecurity(broker),
                                new KeptTransactions(broker),
                                new KeptShareGroup(broker),
                                new KeptSessions(broker),
                                new KeptConnectors(broker),
                                new KeptRocketMq(broker)));
        if (!release.equals(BEFORE_0_5)) {
            features.addAll(
                    List.of(
                            new KeptPositionTables(broker),
                            new KeptOrder(broker),
                            new KeptUncommittedShareGroup(broker),
                            new KeptBrokerIdentity(broker),
                            new KeptLeases(broker)));
        }
        features.add(new KeptDelays(broker));
        return features;
    }

    /** Returns the shard of each partition of a topic. */
    private List<Integer> shards(String topic) {
        return new AdminClient(broker)
                .call("GET", "/topics/" + topic).findValues("shard").stream()
                        .map(JsonNode::asInt)
                        .toList();
    }

    /** Fills a new broker; {@code -Dmortise.fixture=FILE} keeps what it left. */
    private Path fill() throws Exception {
        Path zip = directory.resolve("data.zip");
        try (BrokerProcess first =
                new BrokerProcess(directory.resolve("first"), CONFIG + QUICK_RETENTION)) {
            first.start();
            KeptData data = new KeptData(first);
            data.fill();
            new KeptQueues(first).fill();
            List<KeptFeature> features = features(first, NEWEST);
            for (KeptFeature feature : features) {
                feature.fill();
            }
            first.stop();
            first.start();
            data.fillMore();
            for (KeptFeature feature : features) {
                feature.fillMore();
            }
            first.kill();
            zip(first.data(), zip);
        }
        return keep(zip, "mortise.fixture");
    }

    /** Like {@link #fill}, with {@code -Dmortise.ratisFixture=FILE}. */
    private Path fillWithRatis() throws Exception {
        Path zip = directory.resolve("data.zip");
        try (BrokerProcess first = new BrokerProcess(directory.resolve("first"), ratisConfig())) {
            first.start();
            KeptData data = new KeptData(first);
            data.fill();
            new KeptQueues(first).fill();
            first.stop();
            first.start();
            data.fillMore();
            first.kill();
            zip(first.data(), zip);
        }
        return keep(zip, "mortise.ratisFixture");
    }

    /** Returns the settings of a metadata group with one peer, on a free port. */
    private static String ratisConfig() {
        return """
        metadata:
          carrier: ratis
          clusterId: AAAAAAAAQACAAAAAAAAAAQ
          peers: ['0@127.0.0.1:%d']
        """
                .formatted(FreePorts.next());
    }

    /** Copies a fixture to the file that a system property names, if it is set. */
    private static Path keep(Path zip, String property) throws IOException {
        String keep = System.getProperty(property, "");
        if (!keep.isEmpty()) {
            Files.copy(zip, Path.of(keep));
        }
        return zip;
    }

    private static void zip(Path from, Path to) throws IOException {
        try (var out = new ZipOutputStream(Files.newOutputStream(to));
                Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                Path name = from.relativize(file);
                if (!MADE_ANEW.contains(name.getName(0).toString())
                        && !name.toString().startsWith(ROCKSDB_DIAGNOSTICS)) {
                    out.putNextEntry(new ZipEntry(name.toString()));
                    Files.copy(file, out);
                    out.closeEntry();
                }
            }
        }
    }

    private static void unzip(Path from, Path to) throws IOException {
        try (var zip = new ZipFile(from.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path file = to.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                try (InputStream in = zip.getInputStream(entry)) {
                    Files.copy(in, file);
                }
            }
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        if (broker != null) {
            broker.close();
        }
    }
}
