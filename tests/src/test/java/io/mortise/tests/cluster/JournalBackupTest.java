// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.produce;
import static io.mortise.tests.cluster.StoreCluster.read;
import static io.mortise.tests.cluster.StoreCluster.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.metadata.BackupGaps;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Backups while records in packs cannot be uploaded. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
@Timeout(400)
class JournalBackupTest extends JournalFixture {
    @Test
    void anOpenTransactionDoesNotMakeBackupsGrow() throws Exception {
        List<String> before = List.copyOf(written);
        try (var open =
                StoreCluster.producer(
                        node,
                        Map.of("transactional.id", "open", "transaction.timeout.ms", 900_000))) {
            open.initTransactions();
            open.beginTransaction();
            StoreCluster.send(open, "t", List.of("undecided"));
            write("few", 10);
            assertThat(cluster.run("remote sync")).doesNotContain("lacks");

            write("many", 3_000);
            assertThat(cluster.run("remote sync")).contains("the last backup lacks 3000 records");
            assertThat(cluster.run("remote status"))
                    .contains(
                            "topic 't' partition 0 of tenant 'default': 3000 records at offsets %d to %d, because an open transaction"
                                    .formatted(before.size() + 11, before.size() + 3_010));
            assertThat(TieredBrokers.objectsWith(cluster.bucket.resolve("backups"), "<many"))
                    .isEmpty();
            assertThat(TieredBrokers.objectsWith(cluster.bucket.resolve("backups"), "<few9>"))
                    .as("what the previous backup had")
                    .isNotEmpty();
            open.abortTransaction();
        }

        assertThat(cluster.run("remote sync")).contains("is up to date").doesNotContain("lacks");
        assertThat(read(node, "t")).isEqualTo(written);
    }

    @Test
    void aBackupKeepsTheRecordsOfALostGroupThatThePreviousOneHad() throws Exception {
        List<String> backedUp;
        try (var open =
                StoreCluster.producer(
                        node,
                        Map.of("transactional.id", "open", "transaction.timeout.ms", 900_000))) {
            open.initTransactions();
            open.beginTransaction();
            StoreCluster.send(open, "t", List.of("undecided"));
            write("saved", 10);
            TieredBrokers.sync(cluster.members);
            backedUp = List.copyOf(written);
            write("unsaved", 5);
            first.close();
            emptyCache();
            // The active node has cached the packs that it read for the backup.
            cluster.members.failOver();
            for (int i = 0; i < 2; i++) {
                Await.until(
                        "a backup",
                        () ->
                                cluster.run("remote sync")
                                        .contains("the last backup lacks 5 records"));
            }
            open.close(Duration.ZERO);
        }

        stopMembers();
        cluster.members.loseDisk(0);
        cluster.members.alone(0).restoreRemote();
        cluster.members.startAlone(0);
        assertThat(
                        KafkaRead.all(
                                Map.of(
                                        "bootstrap.servers",
                                        StoreCluster.bootstrap(cluster.members.active()),
                                        "isolation.level",
                                        "read_uncommitted"),
                                "t"))
                .extracting(ConsumerRecord::value)
                .filteredOn(it -> !it.equals("undecided"))
                .isEqualTo(backedUp);
    }

    @Test
    void anAbsentGroupCostsABackupOnlyItsOwnRecords() throws Exception {
        cluster.members.createTopic("stored", StoreCluster.PACKED);
        TieredBrokers.sync(cluster.members);
        List<String> kept = new ArrayList<>(written);
        write("absent", 30);
        EmbeddedGroup second = group(2, "").start("ready");
        first.close();
        emptyCache();
        kept.addAll(second.writeUntilUsed(node, "t", "later"));
        List<String> stored = produce(node, "stored", values("stored", 5));
        String gap =
                "topic 't' partition 0 of tenant 'default': 30 records at offsets %d to %d, because journal group 1 cannot be read"
                        .formatted(written.size() - 30, written.size() - 1);

        Path file = folder.resolve("file.backup");
        assertThat(cluster.run("backup create " + file))
                .contains("cannot be read", "--skip-unavailable");
        assertThat(file).doesNotExist();
        assertThat(cluster.run("backup create --skip-unavailable " + file)).contains(gap);
        assertThat(cluster.run("remote sync")).contains("journal group 1 cannot be read");
        assertThat(cluster.run("remote status")).contains(gap);
        assertThat(cluster.packedBytes("stored")).as("the other topic is rewritten").isZero();

        stopMembers();
        cluster.members.loseDisk(0);
        assertThat(BackupGaps.of(cluster.members.alone(0).restoreRemote().image()).ranges())
                .containsExactly(gap);
        EmbeddedBroker restored = cluster.members.startAlone(0);
        assertThat(read(restored, "t")).isEqualTo(kept);
        assertThat(read(restored, "stored")).isEqualTo(stored);
    }
}
