// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.EmbeddedGroup.JOURNALED;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.plugin.MoverBundle;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A plugin's transactions in a cluster, between topics that a journal group serves. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
@Timeout(400)
class JournalTransactionTest extends JournalFixture {
    @Test
    void movesEachMessageOnceAndInOrderAcrossAFailover() throws Exception {
        cluster.members.createTopic("out", JOURNALED);
        Path jar = Files.write(folder.resolve("mover.jar"), MoverBundle.bytes());
        assertThat(cluster.run("plugin install " + jar)).contains("is active");
        written.clear();
        try (var reader = new Device(node.port("mqtt"), "reader", true).subscribe("out/k", 1)) {
            write("early", 300);
            assertThat(reader.receiveUntil(written.getLast())).isEqualTo(written);
        }

        write("late", 3_000);
        cluster.members.failOver();

        Await.until("the last message", () -> moved().contains(written.getLast()));
        assertThat(moved()).isEqualTo(written);
    }

    private List<String> moved() {
        return StoreCluster.read(cluster.members.active(), "out");
    }
}
