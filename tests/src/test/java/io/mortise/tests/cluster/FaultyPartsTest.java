// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.S3FaultProxy;
import io.mortise.tests.cluster.History.Fault;
import io.mortise.tests.process.AdminClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fault checker of {@link ClusterFaultsTest} with a store, a journal group or a disk that
 * hangs, is slow, or returns wrong or no bytes. Topics that do not need that part must keep
 * flowing. The store is MinIO, and the checker's topics have {@code write.path=journal}.
 *
 * <p>The system property {@code mortise.rounds} is a comma-separated list of rounds.
 */
@Tag("system")
@Tag("deep")
@Tag("no-rerun")
class FaultyPartsTest {
    private static final int NODES = 4 + 2 * ClusterProcesses.GROUP_SIZE;
    private static final String LOG_READS = "GET /bucket/logs/";

    /** The time after which no node has a pack in its cache, so that an upload reads the disks. */
    private static final int PACK_CACHE_SECONDS = 35;

    private enum Round {
        STORE_HANGS,
        STORE_IS_SLOW,
        STORE_CHANGES_BYTES,
        STORE_RETURNS_NOTHING,
        STORE_IS_REPLACED,
        GROUP_HANGS,
        GROUP_IS_SLOW,
        GROUP_DISKS_HANG,
        DISK_CHANGES_BYTES,
        DISK_LOSES_BYTES
    }

    /** Ends a fault. */
    private interface Repair {
        void run() throws Exception;
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, RoundTrips> byPath = new TreeMap<>();
    private final List<RoundTrips> topics = new ArrayList<>();
    private MinioBucket minio;
    private S3FaultProxy ofMembers;
    private S3FaultProxy ofBrokerNode;
    private FaultyDisks disks;
    private ClusterProcesses cluster;
    private List<Integer> faultyGroup;
    private FaultRun run;

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    @BeforeEach
    void start() throws Exception {
        minio = open(new MinioBucket(directory));
        ofMembers = open(new S3FaultProxy(minio.port));
        ofBrokerNode = open(new S3FaultProxy(minio.port));
        disks = new FaultyDisks(directory, NODES);
        String config =
                minio.config(3_600)
                        .replace("http://127.0.0.1:" + minio.port, ofMembers.endpoint())
                        .replace("write.path: store", "write.path: journal");
        cluster =
                open(
                        new ClusterProcesses(
                                directory,
                                3,
                                FaultRun.BROKER_CONFIG + config,
                                "electionTimeoutMillis: 5000"));
        cluster.reconfigure(cluster.addBrokerNode(), ofMembers.endpoint(), ofBrokerNode.endpoint());
        cluster.addGroup(1);
        faultyGroup = cluster.addGroup(2);
        for (int id = 0; id < NODES; id++) {
            cluster.node(id).under(disks.launcher(id).toArray(String[]::new));
            cluster.node(id).disableOptimizingCompiler();
        }
        cluster.start();
        awaitHealth();
        for (String path : List.of("members", "store", "journal")) {
            byPath.put(path, topic("through-" + path, path));
        }
        PostgresServer postgres = open(new PostgresServer());
        run = open(new FaultRun(cluster));
        run.start(postgres, directory);
        run.pacePublishers(Duration.ofSeconds(1));
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void everyGuaranteeHoldsAndOtherTopicsFlow() throws Exception {
        String chosen = System.getProperty("mortise.rounds");
        for (Round round :
                chosen == null
                        ? List.of(Round.values())
                        : Stream.of(chosen.split(",")).map(Round::valueOf).toList()) {
            long startNanos = System.nanoTime();
            play(round);
            System.out.printf("%s took %.1f s%n", round, (System.nanoTime() - startNanos) / 1e9);
        }
        run.stopAndCheck();
        sync();
        for (RoundTrips topic : topics) {
            topic.requireStored();
        }
    }

    private void play(Round round) throws Exception {
        var replay = new Replay(cluster, round.name().toLowerCase(Locale.ROOT));
        if (round.name().startsWith("STORE")) {
            sync();
        }
        run.beginBurst();
        Repair repair = begin(round);
        Fault fault = run.recordFault(round.name());
        replay.start();
        run.awaitPublishers(fault);
        byPath.get("members").requireFlow();
        check(round);
        repair.run();
        run.awaitProgress(fault);
        replay.requireAll();
        awaitHealth();
        for (RoundTrips topic : byPath.values()) {
            topic.requireFlow();
        }
    }

    private Repair begin(Round round) throws Exception {
        return switch (round) {
            case STORE_HANGS -> inStore(it -> it.delay(Integer.MAX_VALUE));
            case STORE_IS_SLOW -> inStore(it -> it.delay(2_500));
            case STORE_CHANGES_BYTES -> inStore(it -> it.changeAnswersIf(LOG_READS));
            case STORE_RETURNS_NOTHING -> inStore(it -> it.answerIf(LOG_READS, 200, ""));
            case STORE_IS_REPLACED -> {
                var empty = open(new MinioBucket(directory.resolve("other")));
                ofBrokerNode.redirect(empty.port);
                byPath.get("store").write(5);
                yield () -> ofBrokerNode.redirect(minio.port);
            }
            case GROUP_HANGS -> {
                for (int id : faultyGroup) {
                    cluster.suspend(id);
                }
                yield () -> {
                    for (int id : faultyGroup) {
                        cluster.resume(id);
                    }
                };
            }
            case GROUP_IS_SLOW -> delayDisks(1_000);
            case GROUP_DISKS_HANG -> delayDisks(Long.MAX_VALUE);
            case DISK_CHANGES_BYTES -> damageDisk(FaultyPartsTest::changeBytes);
            case DISK_LOSES_BYTES -> damageDisk(FaultyPartsTest::eraseBytes);
        };
    }

    /** Checks what flows and what is reported while a fault lasts. */
    private void check(Round round) throws Exception {
        switch (round) {
            case STORE_HANGS, STORE_IS_SLOW -> {
                byPath.get("journal").requireFlow();
                awaitStatus("/remote", "a read from the store takes");
            }
            case STORE_CHANGES_BYTES, STORE_RETURNS_NOTHING, STORE_IS_REPLACED ->
                    byPath.get("journal").requireFlow();
            case GROUP_HANGS, GROUP_DISKS_HANG -> {
                byPath.get("store").requireFlow();
                topic("beside-" + round.ordinal(), "journal").requireFlow();
            }
            case GROUP_IS_SLOW -> {
                byPath.get("journal").requireFlow();
                awaitStatus("/cluster", "broker nodes prefer faster groups");
                cluster.await("puts that avoid the slow group", () -> shareOfFaultyGroup() < 0.2);
            }
            case DISK_CHANGES_BYTES, DISK_LOSES_BYTES -> {
                assertThat(
                                active().call("POST", "/remote/sync?skipLost=true")
                                        .path("lostRecords")
                                        .asInt(-1))
                        .isZero();
                byPath.get("journal").requireFlow();
            }
        }
    }

    private Repair inStore(Consumer<S3FaultProxy> fault) {
        List<S3FaultProxy> proxies = List.of(ofMembers, ofBrokerNode);
        proxies.forEach(fault);
        return () ->
                proxies.forEach(
                        it -> {
                            it.delay(0);
                            it.forward();
                        });
    }

    private Repair delayDisks(long millis) {
        faultyGroup.forEach(id -> disks.delay(id, millis));
        return () -> {
            faultyGroup.forEach(disks::heal);
            cluster.await("puts into the recovered group", () -> shareOfFaultyGroup() > 0.3);
        };
    }

    /** Damages the ledgers of the only running follower, after it has verified them. */
    private Repair damageDisk(UnaryOperator<String> damage) throws Exception {
        RoundTrips topic = topic("damaged-" + topics.size(), "journal");
        topic.write(20);
        int leader = cluster.awaitGroups(2).getLast().path("leader").asInt();
        List<Integer> followers = faultyGroup.stream().filter(id -> id != leader).toList();
        int damaged = followers.getFirst();
        cluster.stop(damaged); // It then has no pack in its memory.
        cluster.restart(damaged);
        cluster.awaitVoters(damaged);
        cluster.kill(followers.getLast());
        topic.requireStored();
        int changed = 0;
        for (Path file :
                TieredBrokers.objectsWith(
                        cluster.node(damaged).data().resolve("logs"), "<damaged-")) {
            String content = damage.apply(Files.readString(file, ISO_8859_1));
            Files.writeString(file, content, ISO_8859_1, StandardOpenOption.WRITE);
            changed++;
        }
        assertThat(changed).isPositive();
        cluster.restart(followers.getLast());
        TimeUnit.SECONDS.sleep(PACK_CACHE_SECONDS);
        return () -> {};
    }

    private static String changeBytes(String content) {
        return content.replace("<damaged-", "<DAMAGED-");
    }

    private static String eraseBytes(String content) {
        return Pattern.compile("(?s)<damaged-.{2000}")
                .matcher(content)
                .replaceAll(it -> "\0".repeat(it.group().length()));
    }

    /** Returns the part of some further packs that the faulty group takes. */
    private double shareOfFaultyGroup() throws InterruptedException {
        List<JsonNode> before =
                active().call("GET", "/cluster")
                        .at("/replication/groups")
                        .findValues("writtenBytes");
        byPath.get("journal").write(40);
        List<JsonNode> after =
                active().call("GET", "/cluster")
                        .at("/replication/groups")
                        .findValues("writtenBytes");
        double healthy = after.getFirst().asDouble() - before.getFirst().asDouble();
        double faulty = after.getLast().asDouble() - before.getLast().asDouble();
        return faulty / (healthy + faulty);
    }

    private RoundTrips topic(String name, String writePath)
            throws IOException, InterruptedException {
        topics.add(open(new RoundTrips(cluster, name, writePath)));
        return topics.getLast();
    }

    private AdminClient active() throws InterruptedException {
        return new AdminClient(cluster.node(cluster.awaitActive()));
    }

    private void awaitStatus(String route, String text) throws InterruptedException {
        cluster.await(
                "'" + text + "'", () -> active().call("GET", route).toString().contains(text));
    }

    private void awaitHealth() throws IOException, InterruptedException {
        cluster.awaitGroups(2);
        MinioBucket.awaitReady(cluster);
    }

    private void sync() throws IOException, InterruptedException {
        cluster.node(cluster.awaitActive()).command("remote", "sync");
    }
}
