// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A group that fills during an outage of the store, across a start of all members. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
@Timeout(400)
class JournalSpaceTest extends JournalFixture {
    private static final long PLENTY = 1L << 40;
    private static final long FULL = 100 << 20;

    @Test
    void aFullGroupDeletesTheSparedPacksThatAreUploaded() throws Exception {
        fillDuringOutage();
        stopMembers();
        endOutage();
        cluster.members.start();

        Await.until(
                "the deletion of the ledger",
                () -> {
                    TieredBrokers.sync(cluster.members);
                    return first.status().path("bytes").asLong(-1) == 0;
                });
        assertThat(cluster.run("remote status")).doesNotContain("spared");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    @Test
    void aFullGroupKeepsThePacksOfALaterState() throws Exception {
        // A broker without any record in the store cannot take it over.
        cluster.members.createTopic("cold", TieredBrokers.cold());
        TieredBrokers.produceCold(cluster.members, "cold", "uploaded");
        fillDuringOutage();
        List<String> settled = List.copyOf(written);
        stopMembers();
        for (int id : EmbeddedCluster.NODES) {
            ChildProcess.run("cp -a '%s' '%s'".formatted(cluster.members.data(id), snapshot(id)));
        }
        first.usableBytes.set(PLENTY);
        cluster.members.start();
        first.await("ready");
        node = cluster.startNode(null, "");
        writeTo(first, "later");
        first.usableBytes.set(FULL);
        first.await("full");

        stopMembers();
        swapWithSnapshots();
        endOutage();
        cluster.members.start();
        Await.until(
                "spared packs",
                () -> {
                    TieredBrokers.sync(cluster.members);
                    return first.status().path("sparedBytes").asLong() > 0;
                });
        TieredBrokers.sync(cluster.members);

        assertThat(cluster.run("remote status"))
                .containsPattern("spared .* in journal groups.*, until 20");
        assertThat(cluster.run("cluster status"))
                .contains("are packs from before a start of all members");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(settled);

        stopMembers();
        swapWithSnapshots();
        cluster.members.start();
        first.await("full");
        assertThat(cluster.run("remote sync --take-over")).contains("is up to date");
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
    }

    private void swapWithSnapshots() throws IOException {
        for (int id : EmbeddedCluster.NODES) {
            Path present = cluster.members.loseDisk(id);
            Files.move(snapshot(id), cluster.members.data(id));
            Files.move(present, snapshot(id));
        }
    }

    private Path snapshot(int id) {
        return folder.resolve("snapshot" + id);
    }

    private void fillDuringOutage() throws Exception {
        Files.move(cluster.bucket, folder.resolve("away"));
        write("settled", 20);
        first.usableBytes.set(FULL);
        first.await("full");
    }

    private void endOutage() throws IOException {
        Files.move(folder.resolve("away"), cluster.bucket);
    }
}
