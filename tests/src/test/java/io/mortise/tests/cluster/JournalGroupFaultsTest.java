// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.produce;
import static io.mortise.tests.cluster.StoreCluster.read;
import static io.mortise.tests.cluster.StoreCluster.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Journal groups that are full, absent or lost, and members that are not the ones they served. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
@Timeout(400)
class JournalGroupFaultsTest extends JournalFixture {
    @Test
    void writesAvoidAFullOrAbsentGroup() throws Exception {
        EmbeddedGroup full = group(2, "plugins: {storage-segment: {reserveBytes: 1000000GB}}");
        full.nodes.start();
        while (!full.status().path("state").asText().equals("full")) {
            write("beside" + written.size() + "-", 1);
        }
        awaitAlarm("journal group 2 is full");
        int leader = first.nodes.awaitActive();
        first.nodes.stop(leader);
        Await.until("another leader", () -> first.status().path("leader").asInt(leader) != leader);
        first.await("ready");
        writeTo(first, "successor");
        emptyCache();

        first.close();
        write("inline", 20);
        awaitAlarm("journal group 1 is unavailable");
        awaitAlarm("no journal group takes writes");
        assertThat(cluster.run("remote sync --skip-lost"))
                .contains("journal group 1 cannot be read")
                .doesNotContain("given up");

        first.start("ready");
        writeTo(first, "again");
        emptyCache();
        assertThat(read(node, "t")).isEqualTo(written);
        assertThat(full.writtenBytes()).isZero();
    }

    @Test
    void aGroupWithoutAMajorityIsDrainedFromItsSurvivor() throws Exception {
        write("more", 100);
        int survivor = first.nodes.passive();
        Await.until("the survivor's copy", () -> first.holds(survivor, "<more99>"));
        for (int id : EmbeddedCluster.NODES) {
            if (id != survivor) {
                first.nodes.loseDisk(id);
            }
        }
        first.await("unavailable");
        emptyCache();
        assertThat(read(node, "t")).isEqualTo(written);
        assertThat(cluster.run("remote check")).contains("0 orphans").doesNotContain("group");
        cluster.run("topic config t --set write.path=members");

        assertThat(cluster.run("cluster remove --group 1")).contains("is removed");

        assertThat(first.nodes.awaitRefusal(survivor)).contains("was removed");
        emptyCache();
        assertThat(read(node, "t")).isEqualTo(written);
    }

    /** The survivor has the packs and the creation of their ledger only in its Raft log. */
    @Test
    void aSurvivorServesThePacksThatItHasNotApplied() throws Exception {
        int survivor = first.nodes.passive();
        Path data = first.nodes.data(survivor);
        Path earlier = folder.resolve("earlier");
        first.nodes.stop(survivor);
        ChildProcess.run("cp -a '%s' '%s'".formatted(data, earlier));
        first.nodes.start(survivor);
        for (int i = 0; i < 3; i++) {
            writeTo(first, "uploaded" + i + "-");
            TieredBrokers.sync(cluster.members);
        }
        writeTo(first, "unapplied");
        write("large", 100);
        Await.until("the survivor's copy", () -> first.holds(survivor, "<large99>"));
        cluster.stopNodes();
        first.close();
        ChildProcess.run(
                "cd '%s' && rm -r cluster/raft && cp -a '%s'/cluster/{raft,term} cluster"
                        .formatted(earlier, data));
        first.nodes.loseDisk(survivor);
        Files.move(earlier, data);
        cluster.run("topic config t --set write.path=members");

        first.nodes.start(survivor);
        Await.until(
                "a preview without a loss",
                () ->
                        cluster.run("cluster remove --group 1 --force --dry-run")
                                .startsWith("0 records would be lost"));
        assertThat(first.holds(survivor, "<unapplied")).isFalse();

        assertThat(cluster.run("cluster remove --group 1")).contains("is removed");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    @Test
    void aCopyThatChangesOnADiskIsNotUsedAndIsRepaired() throws Exception {
        write("payment", 20);
        cluster.stopNodes();
        int damaged = first.nodes.passive();
        int absent = 3 - damaged - first.nodes.awaitActive();
        readFromDisk(damaged);
        first.nodes.stop(absent); // The remaining follower is now asked first.
        awaitPreviewWithoutLoss();

        corrupt(damaged);

        // The leader answers until the active node has reconnected to the restarted follower.
        Await.until(
                "a read from the damaged node",
                () -> {
                    assertThat(cluster.run("remote sync --skip-lost --dry-run"))
                            .startsWith("0 records would be lost");
                    return first.nodes
                            .status(damaged)
                            .path("warnings")
                            .toString()
                            .contains("damage");
                });
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
        first.nodes.start(absent);
        Await.until(
                "the repair",
                () -> first.holds(damaged, "<payment7>") && !first.holds(damaged, "<PAYMENT7>"));
        assertThat(cluster.run("remote sync --skip-lost")).contains("\n0 records were given up");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    @Test
    void damagedRecordsAreGivenUpOnlyWhenEveryNodeHasAnswered() throws Exception {
        write("payment", 20);
        write("later", 1);
        cluster.stopNodes();
        for (int id : EmbeddedCluster.NODES) {
            Await.until("the copy of node " + id, () -> first.holds(id, "<later0>"));
        }
        first.close();
        corrupt(0);
        corrupt(1);
        first.nodes.start(0);

        Await.until(
                "the answer of the damaged node",
                () -> cluster.run("remote sync --skip-lost --dry-run").contains("is damaged"));
        assertThat(cluster.run("remote sync --skip-lost"))
                .contains("node 2: it is unreachable")
                .doesNotContain("given up");
        assertThat(cluster.run("cluster remove --group 1 --force --dry-run"))
                .contains("would be lost: topic 't'", "node 2 of journal group 1 does not answer");

        first.nodes.start(2);
        awaitPreviewWithoutLoss();
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    @Test
    void aConfirmedRemovalWaitsForANodeThatStopsDuringTheDrain() throws Exception {
        TieredBrokers.sync(cluster.members);
        write("more", 100);
        int survivor = first.nodes.passive();
        Await.until("the survivor's copy", () -> first.holds(survivor, "<more99>"));
        // It must not inherit the leadership: it would reopen when that ends, and not answer.
        first.nodes.stop(survivor);
        for (int id : EmbeddedCluster.NODES) {
            if (id != survivor) {
                first.nodes.loseDisk(id);
            }
        }
        first.nodes.start(survivor);
        first.await("unavailable");
        cluster.run("topic config t --set write.path=members");
        cluster.stopNodes();
        // No cycle can begin while the store lacks the broker's claim.
        Path claims;
        try (Stream<Path> files = Files.walk(folder)) {
            claims =
                    files.filter(it -> it.endsWith("epochs") && Files.isDirectory(it))
                            .findAny()
                            .orElseThrow();
        }
        Path aside = Files.move(claims, folder.resolve("claims"));
        assertThat(cluster.run("remote sync")).contains("lacks this broker's claim");
        String removal = "cluster remove --group 1 --force ";
        Await.until(
                "a preview without a loss",
                () -> cluster.run(removal + "--dry-run").startsWith("0 records would be lost"));
        var removed =
                CompletableFuture.supplyAsync(
                        () -> {
                            String outcome;
                            do {
                                outcome = cluster.run(removal + "--confirm none");
                            } while (outcome.contains("has a leader"));
                            return outcome;
                        },
                        Thread::startVirtualThread);
        Await.until(
                "a failed cycle",
                () -> removed.isDone() || first.status().path("reason").asText().contains("claim"));
        assertThat(removed.getNow("draining")).isEqualTo("draining");
        first.nodes.stop(survivor);
        Files.move(aside, claims);

        Await.until(
                "a drain that waits",
                () -> first.status().path("reason").asText().contains("cannot be read"));
        first.nodes.start(survivor);

        assertThat(removed.get()).contains("is removed");
        assertThat(cluster.run("audit")).doesNotContain("SkipLostRecords");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    /** Restarts a node of the group, which then has no record in its memory. */
    private void readFromDisk(int id) throws Exception {
        Await.until("the copy of node " + id, () -> first.holds(id, "<payment19>"));
        first.nodes.restart(id);
        first.nodes.awaitVoters(id);
    }

    private void corrupt(int id) throws IOException {
        assertThat(ClusterDiskTest.corrupt(first.nodes.data(id).resolve("logs"), "<payment7>"))
                .isPositive();
    }

    private void awaitPreviewWithoutLoss() {
        Await.until(
                "a preview without a loss",
                () ->
                        cluster.run("remote sync --skip-lost --dry-run")
                                .startsWith("0 records would be lost"));
    }

    @Test
    void onlyForceGivesUpTheRecordsOfALostGroup() throws Exception {
        cluster.members.createTopic("stored", StoreCluster.PACKED);
        TieredBrokers.sync(cluster.members);
        List<String> kept = new ArrayList<>(written);
        writeTo(first, "lost");
        int lost = written.size() - kept.size();

        for (int id : EmbeddedCluster.NODES) {
            first.nodes.loseDisk(id);
        }
        first.nodes.start();
        awaitOwnAlarm(first, "group 1 has other data");
        EmbeddedGroup second = group(2, "").start("ready");
        emptyCache();
        kept.addAll(second.writeUntilUsed(node, "t", "later"));
        List<String> stored = produce(node, "stored", values("stored", 1));
        cluster.stopNodes();
        Path pack = cluster.packsWith("<stored").getFirst();
        Path aside = Files.move(pack, folder.resolve("pack"));

        var removal =
                CompletableFuture.supplyAsync(
                        () -> cluster.run("cluster remove --group 1"), Thread::startVirtualThread);
        Await.until(
                "a failed cycle",
                () ->
                        first.status().path("reason").asText().contains("offset")
                                || first.status()
                                        .path("reason")
                                        .asText()
                                        .contains("cannot be read"));
        assertThat(cluster.run("cluster remove --group 1 --force --dry-run"))
                .contains(
                        "would be lost: topic 't'",
                        "node 0 of journal group 1 does not answer",
                        "\n" + lost + " records would be lost")
                .doesNotContain("stored");
        assertThat(cluster.run("audit")).doesNotContain("SkipLostRecords");
        assertThat(cluster.run("cluster remove --group 1 --force --confirm none"))
                .contains("Nothing was changed");
        String bounds =
                cluster.run("cluster remove --group 1 --force --dry-run")
                        .replaceAll("(?s).*--confirm (\\S+).*", "$1");
        var forced =
                CompletableFuture.supplyAsync(
                        () -> cluster.run("cluster remove --group 1 --force --confirm " + bounds),
                        Thread::startVirtualThread);
        Await.until("the loss", () -> cluster.run("audit").contains("SkipLostRecords"));
        Files.move(aside, pack);

        assertThat(List.of(forced.get(), removal.get())).allMatch(it -> it.contains("is removed"));
        node = cluster.startNode();
        assertThat(read(node, "t")).isEqualTo(kept);
        assertThat(read(node, "stored")).as("a pack of another place").isEqualTo(stored);
    }

    @Test
    void aCopyOfAGroupGetsNoWritesAndASnapshotHidesNoLoss() throws Exception {
        EmbeddedGroup copy = group(1, "");
        first.close();
        for (int id : EmbeddedCluster.NODES) {
            ChildProcess.run(
                    "cp -a '%s' '%s'".formatted(first.nodes.data(id), copy.nodes.data(id)));
        }
        copy.nodes.start();
        awaitOwnAlarm(copy, "registered at other addresses");
        first.start("ready");
        writeTo(first, "newer");
        emptyCache();
        assertThat(read(node, "t")).isEqualTo(written);

        copy.close();
        first.close();
        for (int id : EmbeddedCluster.NODES) {
            first.nodes.loseDisk(id);
            Files.move(copy.nodes.data(id), first.nodes.data(id));
        }
        first.await("unavailable");
        first.start("ready");
        while (first.writtenBytes() < 200_000) {
            writeTo(first, "reused" + written.size() + "-");
        }

        assertThat(cluster.run("remote check")).contains("the group lacks the pack");
    }

    @Test
    void aGroupKeepsItsPacksForADayAfterAllMembersHaveStopped() throws Exception {
        long earlier = first.awaitBytes();
        stopMembers();
        cluster.members.start();
        node = cluster.startNode();
        first.await("ready");
        writeTo(first, "later");
        long all = first.awaitBytes();

        Await.until(
                "the deletion of the later ledger",
                () -> {
                    TieredBrokers.sync(cluster.members);
                    return first.status().path("bytes").asLong(all) < all;
                });

        assertThat(first.status().path("bytes").asLong()).isGreaterThanOrEqualTo(earlier);
    }

    @Test
    void aRecoveredClusterReadsItsGroupAgain() throws Exception {
        EmbeddedCluster members = cluster.members;
        int survivor = stopMembers();
        for (int id : EmbeddedCluster.NODES) {
            if (id != survivor) {
                members.loseDisk(id);
            }
        }

        assertThat(members.member(survivor).recover(true)).contains("keep those groups");

        members.start();
        first.await("ready");
        node = cluster.startNode();
        writeTo(first, "later");
        assertThat(read(node, "t")).isEqualTo(written);
    }

    @Test
    void restoredMembersNeitherUseNorEmptyTheOldGroup() throws Exception {
        TieredBrokers.sync(cluster.members);
        List<String> backedUp = List.copyOf(written);
        writeTo(first, "unsaved");

        stopMembers();
        for (int id : EmbeddedCluster.NODES) {
            cluster.members.loseDisk(id);
        }

        cluster.members.alone(0).restoreRemote();
        cluster.members.start();

        awaitOwnAlarm(first, "has served another state of the members");
        EmbeddedGroup second = group(2, "").start("ready");
        node = cluster.startNode();
        List<String> later = second.writeUntilUsed(node, "t", "later");
        for (int i = 0; i < 3; i++) {
            TieredBrokers.sync(cluster.members);
        }
        assertThat(read(node, "t"))
                .isEqualTo(Stream.concat(backedUp.stream(), later.stream()).toList());
        assertThat(first.status().isMissingNode()).isTrue();
        assertThat(first.nodes.command(first.nodes.awaitActive(), "status"))
                .as("ledgers")
                .containsPattern("topics +[1-9]");
    }
}
