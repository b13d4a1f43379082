// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an older release kept is served by this one: the data directory of each release, as {@link
 * KeptData}, {@link KeptQueues} and the {@link KeptFeature}s filled it and SIGKILL left it, lies in
 * {@code src/test/data}. {@code .ci/fixture} adds a release's. A deep run adds a directory that it
 * fills with this build, and that of 0.1.0, which made no promise of compatibility.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
@Tag("no-rerun")
class OlderDataTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    static final Path KEPT = Path.of("src", "test", "data");
    private static final Path KEPT_WITH_RATIS = KEPT.resolve("ratis");
    private static final String NEWEST = "this build";
    private static final String WITHOUT_QUEUES = "0.1.0.zip";
    private static final String WITHOUT_PROMISE = "0.1.0.zip";
    private static final Set<String> BEFORE_0_4 = Set.of("0.1.0.zip", "0.2.0.zip", "0.3.0.zip");

    /** The fixtures have automatically created topics, whose messages must not expire with time. */
    static final String NO_EXPIRY = "topics: {defaults: {retention.ms: '-1'}}\n";

    private static final String BEFORE_0_5 = "0.4.0.zip";
    private static final Set<String> BEFORE_0_6 = Set.of("0.4.0.zip", "0.5.0.zip");
    private static final Set<String> BEFORE_0_7 = Set.of("0.4.0.zip", "0.5.0.zip", "0.6.0.zip");

    /** The fixtures whose installed plugin was built against a version of the SPI before 1.0. */
    private static final Set<String> WITH_UNLOADABLE_PLUGIN =
            Set.of("0.6.0.zip", "0.7.0.zip", "0.8.0.zip", "0.9.0.zip");

    private static final String BEFORE_0_8 = "0.7.0.zip";
    private static final Set<String> BEFORE_0_9 = Set.of("0.7.0.zip", "0.8.0.zip");

    /**
     * The settings for fixtures from 0.4.0 on. The session index is kept on disk, Kafka's offsets
     * and transactional ids last a hundred years, and clients need not wait for the broker's
     * timers.
     */
    static final String CONFIG =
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
    static final String QUICK_RETENTION = "logs: {retentionCheckSeconds: 1}\n";

    @TempDir private Path directory;
    private BrokerProcess broker;

    @BeforeAll
    static void tools() {
        TestTools.require("mosquitto_pub", "mosquitto_sub");
    }

    static Stream<String> releases() throws IOException {
        return FixtureFiles.zipsIn(KEPT).stream().filter(it -> DEEP || !it.equals(WITHOUT_PROMISE));
    }

    static Stream<String> releasesWithRatis() throws IOException {
        return FixtureFiles.zipsIn(KEPT_WITH_RATIS).stream();
    }

    /**
     * Returns true if the broker is restarted on what it made of a release's data. Unless the run
     * is deep, that happens only for the latest release, whose fixture has the most features.
     */
    private static boolean restarts(String release) throws IOException {
        return DEEP
                || release.equals(NEWEST)
                || release.equals(FixtureFiles.zipsIn(KEPT).getLast());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void whatAReleaseKeptIsServed(String release) throws Exception {
        check(directory, KEPT.resolve(release), release, restarts(release));
    }

    @Test
    void theCheckNamesWhatTheUpgradeAffectsAndChangesNothing() throws Exception {
        try (var old = new BrokerProcess(directory)) {
            assertThat(old.launcher("config", "check")).contains("no data can be read");
            FixtureFiles.unzip(KEPT.resolve("0.8.0.zip"), old.data());
            List<Path> files = FixtureFiles.namesIn(old.data());

            String notes = old.launcher("config", "check");

            assertThat(notes)
                    .contains(
                            "CHANGELOG.md",
                            ".jar cannot be loaded: plugin 'my-files' 1.0.0 needs"
                                    + " io.mortise.spi.connector",
                            "User:* of tenant 'default' is denied 'factory/secret'");
            assertThat(FixtureFiles.namesIn(old.data())).isEqualTo(files);
            assertThat(old.launcher("config", "check")).isEqualTo(notes);
        }
    }

    @Test
    @Tag("deep")
    void whatThisBuildKeptIsServed() throws Exception {
        check(directory, fill(), NEWEST, true);
    }

    /**
     * Starts a broker on a release's data and checks all of it, optionally again after a restart.
     */
    static void check(Path directory, Path zip, String release, boolean restart) throws Exception {
        Path folder = directory.resolve("later");
        String config = NO_EXPIRY;
        if (!BEFORE_0_4.contains(release)) {
            config += CONFIG + (BEFORE_0_7.contains(release) ? "" : KeptTieredTopic.config(folder));
        }
        try (var broker = new BrokerProcess(folder, config)) {
            FixtureFiles.unzip(zip, broker.data());
            broker.start();
            checkServed(broker, release, restart);
        }
    }

    private static void checkServed(BrokerProcess broker, String release, boolean restart)
            throws Exception {
        boolean hasFeatures = !BEFORE_0_4.contains(release);
        assertThat(shards(broker, "__mortise_sessions"))
                .isEqualTo(IntStream.range(0, 16).boxed().toList());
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

        if (restart) {
            broker.stop();
            broker.start();
            data.checkAgain();
            if (hasQueues) {
                queues.checkAgain();
            }
            for (KeptFeature feature : features) {
                feature.checkAgain();
            }
        }
        assertThat(broker.command("storage", "check")).doesNotContainIgnoringCase("damaged");
    }

    @ParameterizedTest
    @MethodSource("releasesWithRatis")
    void dataWithMetadataInRatisIsServed(String release) throws Exception {
        checkWithRatis(KEPT_WITH_RATIS.resolve(release), release);
    }

    @Test
    @Tag("deep")
    void dataOfThisBuildWithMetadataInRatisIsServed() throws Exception {
        checkWithRatis(fillWithRatis(), NEWEST);
    }

    private void checkWithRatis(Path zip, String release) throws Exception {
        broker = new BrokerProcess(directory.resolve("later"), NO_EXPIRY + ratisConfig());
        FixtureFiles.unzip(zip, broker.data());
        assertThat(broker.data().resolve("metadata-group")).isNotEmptyDirectory();
        broker.start();
        KeptData data = new KeptData(broker);
        KeptQueues queues = new KeptQueues(broker);
        data.check();
        queues.check();
        new AdminClient(broker).createTopic("added");

        if (restarts(release)) {
            broker.stop();
            broker.start();
            data.checkAgain();
            queues.checkAgain();
        }
        assertThat(shards(broker, "added")).hasSize(1);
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
        if (!BEFORE_0_6.contains(release)) {
            features.addAll(
                    List.of(
                            new KeptBans(broker),
                            new KeptExclusiveSubscription(broker),
                            new KeptPinnedPlugin(broker, !WITH_UNLOADABLE_PLUGIN.contains(release)),
                            new KeptMarkerCounts(broker),
                            new KeptBatchAttributes(broker),
                            new KeptTimeToLive(broker),
                            new KeptOrderClock(broker)));
        }
        if (!BEFORE_0_7.contains(release)) {
            features.addAll(List.of(new KeptTenant(broker), new KeptQuery(broker)));
            if (!release.equals(BEFORE_0_8)) {
                features.addAll(List.of(new KeptKeyedQuery(broker), new KeptSubscription(broker)));
            }
            if (!BEFORE_0_9.contains(release)) {
                features.addAll(
                        List.of(
                                new KeptMovedTopic(broker),
                                new KeptLink(broker),
                                new KeptDriver(broker),
                                new KeptQueueAttributes(broker)));
            }
            features.add(new KeptTieredTopic(broker));
        }
        features.add(new KeptDelays(broker));
        return features;
    }

    /** Returns the shard of each partition of a topic. */
    private static List<Integer> shards(BrokerProcess broker, String topic) {
        return new AdminClient(broker)
                .call("GET", "/topics/" + topic).findValues("shard").stream()
                        .map(JsonNode::asInt)
                        .toList();
    }

    /** Fills a new broker; {@code -Dmortise.fixture=FILE} keeps what it left. */
    private Path fill() throws Exception {
        Path zip = directory.resolve("data.zip");
        Path folder = directory.resolve("first");
        String config = CONFIG + KeptTieredTopic.config(folder) + QUICK_RETENTION;
        Files.createDirectories(KeptTieredTopic.store(folder));
        try (BrokerProcess first = new BrokerProcess(folder, config)) {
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
            FixtureFiles.zip(first.data(), zip);
        }
        return FixtureFiles.keep(zip, "mortise.fixture");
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
            FixtureFiles.zip(first.data(), zip);
        }
        return FixtureFiles.keep(zip, "mortise.ratisFixture");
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

    @AfterEach
    void close() throws InterruptedException {
        if (broker != null) {
            broker.close();
        }
    }
}
