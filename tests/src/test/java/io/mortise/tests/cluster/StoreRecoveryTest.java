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

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/** Copies of a single node's disk, lost indexes, and the backups that rely on the object store. */
@Tag("system")
@Tag("no-rerun")
class StoreRecoveryTest {
    @TempDir private Path folder;
    @TempDir private Path bucket;
    private EmbeddedCluster node;
    private EmbeddedCluster other;

    @BeforeEach
    void start() throws Exception {
        node = TieredBrokers.create(folder.resolve("node"), bucket);
        other = TieredBrokers.create(folder.resolve("other"), bucket);
        node.startAlone(0);
        node.createTopic("t", cold());
        produceCold(node, "t", "value-a");
        sync(node);
    }

    @AfterEach
    void stop() {
        node.close();
        other.close();
    }

    /** Copies the disk of the node, which is idle. */
    private void takeSnapshot() throws Exception {
        copy(node.data(0), other.data(0));
    }

    private static void copy(Path from, Path to) throws Exception {
        Files.createDirectories(to);
        assertThat(
                        new ProcessBuilder("cp", "-a", from + "/.", to.toString())
                                .inheritIO()
                                .start()
                                .waitFor())
                .isZero();
    }

    @Test
    void aCopyRaisesAnAlarmAndTheOriginalTakesItsStoreBack() throws Exception {
        takeSnapshot();
        produceCold(node, "t", "value-b");
        List<Path> before = objectsWith(bucket, "");
        other.startAlone(0);
        produceCold(other, "t", "of the copy");
        run(other, "topic delete t");
        assertThat(run(other, "remote sync")).contains("warning:", "topic 't' partition 0");
        Await.until("the alarm", () -> run(other, "status").contains("[remote-ahead]"));
        assertThat(objectsWith(bucket, "")).containsAll(before);
        assertThat(before).containsAll(objectsWith(bucket.resolve("backups"), ""));
        other.stop(0);

        assertThat(run(node, "remote sync")).contains("has claimed the store");
        assertThat(run(node, "remote sync --take-over")).contains("is up to date");
        assertThat(run(node, "remote status")).contains("grace period");
        sync(node);
        assertThat(run(node, "remote check")).endsWith(" 0 orphans\n");
        assertThat(node.read("t")).containsExactly("0=value-a", "1=value-b");
    }

    @Test
    void aLocalBackupHasUntieredTopicsAndItsIndexIsRebuilt() throws Exception {
        node.createTopic("plain", Map.of());
        node.produce("plain", List.of("untiered"));
        Path file = folder.resolve("backup");
        run(node, "backup create --local-only " + file);
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("value-a");
        produceCold(node, "t", "value-b");
        sync(node);
        node.stop(0);
        other.member(0).restore(file);
        other.startAlone(0);
        assertThat(run(other, "remote sync")).contains("has claimed the store");
        assertThat(run(other, "remote sync --take-over")).contains("mortise remote rebuild");

        List<Path> before = objectsWith(bucket, "");
        assertThat(run(other, "remote rebuild"))
                .contains("no record is lost")
                .endsWith("add --apply --take-over\n");
        assertThat(run(other, "remote rebuild --apply")).contains("is fenced");
        assertThat(objectsWith(bucket, "")).isEqualTo(before);
        assertThat(run(other, "remote rebuild --apply --take-over")).contains("rebuilt indexes: 1");
        produceCold(other, "t", "value-c");
        sync(other);
        assertThat(other.read("t")).containsExactly("0=value-a", "1=value-c");
        assertThat(other.read("plain")).containsExactly("0=untiered");
        assertThat(run(other, "remote rebuild")).isEqualTo("no index needs to be rebuilt\n");
    }

    @Test
    void aRebuildSkipsLostRecordsOnlyWithConsent() throws Exception {
        produceCold(node, "t", "value-b");
        produceCold(node, "t", "value-c");
        sync(node);
        Files.delete(objectsWith(bucket, "value-b").getFirst());
        Files.delete(objectsWith(bucket, "MRIX").getFirst());
        assertThat(run(node, "remote rebuild --topic t"))
                .contains("missing: offsets 1 to 1", "--apply --force");
        assertThat(run(node, "remote rebuild --apply")).contains("cannot be rebuilt as it was");
        assertThat(run(node, "remote rebuild --apply --confirm none"))
                .contains("Nothing was changed");
        String bounds =
                run(node, "remote rebuild --dry-run").replaceAll("(?s).*--confirm (\\S+).*", "$1");
        assertThat(run(node, "remote rebuild --apply --confirm " + bounds))
                .contains("rebuilt indexes: 1");
        assertThat(node.read("t")).containsExactly("0=value-a", "2=value-c");
    }

    @Test
    void aRestartedPluginUploadsNothingToAnotherStore() throws Exception {
        run(node, "plugin stop storage-directory");
        Path right = Files.move(bucket, folder.resolve("right"));
        Files.createDirectory(bucket);
        node.produce("t", List.of("value-b"));
        run(node, "plugin start storage-directory");
        Await.until("the alarm", () -> run(node, "status").contains("[remote-fenced]"));
        assertThat(run(node, "remote rebuild --apply --take-over --force"))
                .contains("check its settings");
        assertThat(bucket).isEmptyDirectory();

        Files.move(right, bucket, StandardCopyOption.ATOMIC_MOVE);
        awaitCold(node, "t");
        assertThat(node.read("t")).containsExactly("0=value-a", "1=value-b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOlderCopyOfTheStoreGetsNoUploads(boolean ofEarlierCycle) throws Exception {
        copy(bucket, folder.resolve("copy"));
        produceCold(node, "t", "value-b");
        if (ofEarlierCycle) {
            sync(node);
        }
        run(node, "plugin stop storage-directory");
        Files.move(bucket, folder.resolve("right"));
        Files.move(folder.resolve("copy"), bucket);
        List<Path> before = objectsWith(bucket, "");
        node.produce("t", List.of("value-c"));
        run(node, "plugin start storage-directory");
        assertThat(run(node, "remote sync")).contains("an older copy");
        assertThat(objectsWith(bucket, "")).isEqualTo(before);

        Files.move(bucket, folder.resolve("copy"));
        Files.move(folder.resolve("right"), bucket);
        sync(node);
        assertThat(node.read("t")).containsExactly("0=value-a", "1=value-b", "2=value-c");
    }

    @Test
    void deletionNeedsNoNewBackupAndTheOldOneKeepsTheOtherRecords() throws Exception {
        produceCold(node, "t", "value-b");
        node.createTopic("deleted", cold());
        produceCold(node, "deleted", "value-d");
        sync(node);
        Path scratch = node.data(0).resolve("remote-backup");
        Files.delete(scratch);
        Files.writeString(scratch, "no backup can be written here");
        run(node, "topic delete deleted");
        try (Admin admin = node.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        produceCold(node, "t", "value-c");
        assertThat(run(node, "remote sync")).contains("objects were deleted nevertheless");
        node.stop(0);
        assertThat(objectsWith(bucket, "value-d")).isEmpty();
        assertThat(objectsWith(bucket, "value-a")).isEmpty();

        other.member(0).restoreRemote();
        other.startAlone(0);
        sync(other);
        assertThat(run(other, "remote rebuild --apply --force")).contains("rebuilt indexes: 2");
        assertThat(other.read("t")).containsExactly("1=value-b");
    }

    @Test
    void aTopicWhoseUploadsAreStoppedAddsNoRecordsToTheBackups() throws Exception {
        run(node, "topic config t --set remote.log.copy.disable=true");
        node.produce("t", List.of("value-b"));
        sync(node);
        assertThat(objectsWith(bucket, "value-b")).isEmpty();

        other.member(0).restoreRemote();
        other.startAlone(0);
        other.produce("t", List.of("value-c"));
        assertThat(other.read("t")).containsExactly("0=value-a", "2=value-c");
    }

    @Test
    void aRebuildAfterARestoreDoesNotTakeTheRecordsOfACopy() throws Exception {
        takeSnapshot();
        produceCold(node, "t", "value-b");
        other.startAlone(0);
        produceCold(other, "t", "value-x");
        other.loseDisk(0);
        assertThat(run(node, "remote sync --take-over")).contains("is up to date");
        produceCold(node, "t", "value-c");
        run(node, "backup create --local-only " + folder.resolve("backup"));
        node.stop(0);
        for (Path index : objectsWith(bucket, "MRIX")) {
            Files.delete(index);
        }

        other.member(0).restore(folder.resolve("backup"));
        other.startAlone(0);
        assertThat(run(other, "remote sync")).contains("has claimed the store");
        assertThat(run(other, "remote rebuild --apply --take-over")).contains("no record is lost");
        assertThat(other.read("t")).containsExactly("0=value-a", "1=value-b", "2=value-c");
    }
}
