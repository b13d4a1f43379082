// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.TieredBrokers.awaitCold;
import static io.mortise.tests.cluster.TieredBrokers.cold;
import static io.mortise.tests.cluster.TieredBrokers.objectsWith;
import static io.mortise.tests.cluster.TieredBrokers.produceCold;
import static io.mortise.tests.cluster.TieredBrokers.run;
import static io.mortise.tests.cluster.TieredBrokers.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

@Tag("system")
@Tag("no-rerun")
@Tag("cluster")
class TieredClusterTest {
    private static final int MEGABYTES = Boolean.getBoolean("mortise.deep") ? 1_024 : 40;

    @TempDir private Path folder;
    @TempDir private Path bucket;

    @Test
    void membersCopyOnlyTheLocalPartAndADeletedValueStaysDeleted() throws Exception {
        try (var cluster = TieredBrokers.create(folder, bucket)) {
            cluster.startAlone(0);
            cluster.createTopic(
                    "large",
                    cold(
                            "local.retention.ms",
                            "-1",
                            "segment.bytes",
                            "1048576",
                            "local.retention.bytes",
                            Integer.toString(MEGABYTES << 15)));
            cluster.createTopic(
                    "table",
                    cold(
                            "cleanup.policy",
                            "compact",
                            "max.compaction.lag.ms",
                            "1",
                            "delete.retention.ms",
                            "1"));
            cluster.produce("large", Collections.nCopies(MEGABYTES * 16, "x".repeat(1 << 16)));
            put(cluster, "deleted", "secret-value");
            put(cluster, "kept", "kept-value");
            sync(cluster);
            cluster.stop(0);

            cluster.start().awaitVoters(0);
            put(cluster, "deleted", null);
            cluster.loseDisk(0);
            cluster.start(0);
            cluster.awaitVoters(0);

            long copied = cluster.bytes(0, "logs");
            System.out.printf(
                    "An emptied member has %d MB of files for a topic of %d MB%n",
                    copied >> 20, MEGABYTES);
            assertThat(localBytes(cluster)).isLessThan((MEGABYTES << 20) / 10);
            var records = new AtomicInteger();
            KafkaRead.each(cluster.bootstrap(), "large", _ -> records.incrementAndGet());
            assertThat(records).hasValue(MEGABYTES * 16);
            Await.until(
                    "the end of the tombstone",
                    () -> cluster.read("table").equals(List.of("1=kept-value")));
            sync(cluster);
            assertThat(objectsWith(bucket, "secret-value")).isEmpty();
            cluster.failOver();
            assertThat(cluster.read("table")).containsExactly("1=kept-value");
        }
    }

    @Test
    void onlyAStartOfAllMembersBeginsAGracePeriod() throws Exception {
        try (var cluster = TieredBrokers.create(folder, bucket).start()) {
            cluster.awaitVoters(0);
            cluster.createTopic("t", cold());
            produceCold(cluster, "t", "value-a");
            sync(cluster);
            for (int i = 0; i < 2; i++) {
                cluster.failOver();
                produceCold(cluster, "t", "after a failover");
                assertThat(run(cluster, "remote status")).doesNotContain("grace period");
            }
            cluster.runningNodes().forEach(cluster::stop);

            cluster.start();
            produceCold(cluster, "t", "after the start");
            run(cluster, "topic delete t");
            cluster.failOver();
            Await.until("a sweep", () -> objectsWith(bucket, "after the start").isEmpty());
            assertThat(run(cluster, "remote status")).contains("grace period");
            assertThat(objectsWith(bucket, "value-a")).hasSize(1);
            sync(cluster);
            assertThat(objectsWith(bucket, "value-a")).isEmpty();
        }
    }

    /** Returns the size on the active node, which has been filled by a copy. */
    private static long localBytes(EmbeddedCluster cluster) {
        return TieredLog.of(cluster.partition("large")).localBytes();
    }

    private static void put(EmbeddedCluster cluster, String key, @Nullable String value)
            throws Exception {
        try (var producer = cluster.producer(Map.of())) {
            producer.send(new ProducerRecord<>("table", key, value)).get();
        }
        awaitCold(cluster, "table");
    }

    @Test
    @Tag("deep")
    void aDirectoryOfEachNodeCostsNoLocalRecord() throws Exception {
        for (int id : EmbeddedCluster.NODES) {
            Files.createDirectory(bucket.resolve(Integer.toString(id)));
        }
        try (var cluster = TieredBrokers.create(folder, bucket.resolve("$NODE")).start()) {
            cluster.awaitVoters(0);
            cluster.createTopic("t", cold());
            cluster.produce("t", List.of("a"));
            sync(cluster);
            Await.until(
                    "the alarm",
                    () ->
                            cluster.command(cluster.passive(), "status")
                                    .contains("does not see the cluster's claim"));
            assertThat(run(cluster, "remote status")).contains("has seen the same store");
            cluster.failOver();
            assertThat(run(cluster, "remote sync")).contains("lacks this broker's claim");
            assertThat(cluster.read("t")).containsExactly("0=a");
        }
    }

    @Test
    @Tag("deep")
    void aStaleSurvivorIsFenced() throws Exception {
        try (var cluster = TieredBrokers.create(folder, bucket).start()) {
            cluster.awaitVoters(0);
            cluster.createTopic("t", cold());
            produceCold(cluster, "t", "older");
            cluster.awaitInSync();
            int stale = cluster.passive();
            cluster.stop(stale);
            produceCold(cluster, "t", "newer-value");
            sync(cluster);
            cluster.runningNodes().forEach(cluster::stop);

            cluster.member(stale).recover(true);
            cluster.startAlone(stale);
            assertThat(run(cluster, "remote sync")).contains("has claimed the store");
            assertThat(objectsWith(bucket, "newer-value")).isNotEmpty();
        }
    }
}
