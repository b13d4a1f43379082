// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Every member moves its replica of a topic, and the old engine stays until all have. */
@Tag("system")
@Tag("no-rerun")
class ClusterTopicMoveTest {
    private static final Path ENGINE = Path.of("src", "test", "plugins", "0.9.0", "my-storage.jar");
    private static final String MOVE = "topic move room --engine segment";
    private static final String UNINSTALL = "plugin uninstall my-storage";

    @TempDir private Path folder;
    private final List<String> expected = new ArrayList<>();

    private void produce(EmbeddedCluster cluster, int count) throws Exception {
        List<String> values =
                IntStream.range(expected.size(), expected.size() + count)
                        .mapToObj(it -> it + "-".repeat(2_000))
                        .toList();
        cluster.produce("room", values);
        values.forEach(it -> expected.add(expected.size() + "=" + it));
    }

    @Test
    void anEngineIsUninstalledWhenAlsoTheAbsentMemberHasMoved() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").withStableLeader().start()) {
            cluster.awaitInSync();
            int passive = cluster.passive();
            int away = 3 - passive - cluster.awaitActive();
            cluster.command(passive, "plugin install " + ENGINE);
            cluster.createTopic("room", Map.of("storage.engine", "my-storage"));
            produce(cluster, 2_000);
            cluster.awaitInSync();
            assertThat(cluster.command(passive, UNINSTALL))
                    .contains("needed by topic 'room'", "mortise topic move");
            cluster.stop(away);

            assertThat(cluster.command(passive, MOVE + " --no-wait")).contains("is moving");
            produce(cluster, 200);
            Await.until(
                    "the move on two members",
                    () ->
                            cluster.command(passive, MOVE + " --no-wait")
                                            .split("1 of 1 partitions", -1)
                                            .length
                                    == 3);
            assertThat(cluster.command(passive, UNINSTALL + " --force"))
                    .contains("is not uninstalled", "topic 'room' on node " + away);

            var waiting =
                    CompletableFuture.supplyAsync(
                            () -> cluster.command(passive, MOVE), Thread.ofPlatform()::start);
            produce(cluster, 200);
            cluster.start(away);
            assertThat(waiting.get())
                    .contains("node " + away + ": 0 of 1 partitions moved; waiting:")
                    .contains("has all its records in storage engine segment");
            cluster.awaitInSync();
            assertThat(cluster.command(passive, UNINSTALL)).doesNotContain("is not uninstalled");
            for (int id : EmbeddedCluster.NODES) {
                Await.until(
                        "node " + id + " without the engine",
                        () -> !cluster.command(id, "storage list").contains("my-storage"));
            }

            cluster.elect(away, () -> cluster.awaitActive(id -> id == away));
            assertThat(cluster.read("room")).isEqualTo(expected);

            // A new disk never sees the engine with which the topic was created.
            cluster.awaitInSync();
            cluster.loseDisk(passive);
            cluster.start(passive);
            cluster.awaitVoters(passive);
            produce(cluster, 10);
            cluster.elect(passive, () -> cluster.awaitActive(id -> id == passive));
            assertThat(cluster.read("room")).isEqualTo(expected);
        }
    }
}
