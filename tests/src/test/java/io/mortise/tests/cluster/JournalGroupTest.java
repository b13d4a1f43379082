// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.StoreCluster.read;
import static io.mortise.tests.cluster.StoreCluster.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Kafka and MQTT clients write through journal groups, which join and leave. */
@Tag("system")
@Tag("cluster")
@Tag("no-rerun")
@Timeout(400)
class JournalGroupTest extends JournalFixture {
    @Test
    void packsStayInTheGroupsUntilTheyAreUploaded() throws Exception {
        EmbeddedGroup second = group(2, "").start("ready");
        writeTo(second, "second");
        long[] before = {first.writtenBytes(), second.writtenBytes()};

        write("bulk", 2_000);
        cluster.run("topic config t --set max.message.bytes=16000000");
        try (var producer = StoreCluster.producer(node, Map.of("max.request.size", 16_000_000))) {
            written.add(
                    String.join("", values("large", 6_000))); // It spans chunks and Raft entries.
            StoreCluster.send(producer, "t", List.of(written.getLast()));
        }

        Await.until(
                "a share on each group",
                () ->
                        first.writtenBytes() - before[0] > 500_000
                                && second.writtenBytes() - before[1] > 500_000);
        assertThat(TieredBrokers.objectsWith(cluster.members.data(0), "<bulk1000>")).isEmpty();
        assertThat(TieredBrokers.objectsWith(cluster.members.data(0), "<large1000>")).isEmpty();
        assertThat(cluster.packsWith("<bulk")).isEmpty();
        assertThat(cluster.run("cluster status")).containsPattern("2 +ready +\\d +0,1,2 +3 ");
        emptyCache();
        assertThat(read(node, "t")).isEqualTo(written);
        assertThat(read(cluster.members.active(), "t")).isEqualTo(written);
        assertThat(cluster.run("remote check")).doesNotContain("lacks");

        Await.until(
                "the deletion of the ledgers",
                () -> {
                    TieredBrokers.sync(cluster.members);
                    return first.status().path("bytes").asLong(-1) == 0
                            && second.status().path("bytes").asLong(-1) == 0;
                });

        assertThat(read(node, "t")).isEqualTo(written);
    }

    @Test
    void aClientKeepsItsOrderAcrossAllPaths() throws Exception {
        cluster.members.createTopic("slow", StoreCluster.PACKED);
        cluster.members.createTopic("plain", Map.of());
        List<String> topics =
                List.of("t", "t", "plain", "slow", "t", "plain", "plain", "t", "slow");
        List<String> messages = values("mqtt", 300);

        try (var reader = new Device(node.port("mqtt"), "reader", true).subscribe("+/device", 1);
                var writer = new Device(node.port("mqtt"), "writer", true)) {
            IntStream.range(0, messages.size())
                    .mapToObj(
                            i ->
                                    writer.publish(
                                            topics.get(i / 4 % topics.size()) + "/device",
                                            1,
                                            messages.get(i)))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(reader.receiveUntil(messages.getLast())).isEqualTo(messages);
        }
        assertThat(cluster.packsWith("<mqtt12>")).isNotEmpty();
        Await.until("the first message in the group", () -> first.holds("<mqtt0>"));
    }

    @Test
    void aDrainUploadsTheRecordsAndStopsTheNodes() throws Exception {
        assertThat(cluster.run("cluster remove --group 1"))
                .contains("is the last one", "topic 't'");
        assertThat(cluster.run("cluster remove --group 1 --force")).contains("has a leader");
        assertThat(cluster.run("cluster remove --group 7")).contains("no journal group 7");
        EmbeddedGroup second = group(2, "").start("ready");

        try (var open =
                StoreCluster.producer(
                        node,
                        Map.of("transactional.id", "open", "transaction.timeout.ms", 600_000))) {
            open.initTransactions();
            open.beginTransaction();
            StoreCluster.send(open, "t", List.of("undecided"));
            written.add("undecided");
            writeTo(first, "behind");
            var removal =
                    CompletableFuture.supplyAsync(
                            () ->
                                    cluster.members.command(
                                            cluster.members.passive(), "cluster remove --group 1"),
                            Thread::startVirtualThread);
            Await.until(
                    "the reason",
                    () ->
                            first.status()
                                    .path("reason")
                                    .asText()
                                    .contains("has an open transaction"));
            assertThat(removal).isNotDone();
            open.commitTransaction();
            assertThat(removal.get())
                    .contains("has an open transaction", "journal group 1 is removed");
        }

        for (int id : EmbeddedCluster.NODES) {
            assertThat(first.nodes.awaitRefusal(id)).contains("was removed");
        }
        emptyCache();
        writeTo(second, "later");
        assertThat(read(node, "t")).isEqualTo(written);
        EmbeddedGroup namesake = group(1, "");
        namesake.nodes.start();
        awaitOwnAlarm(namesake, "its number is not used again");
    }

    @Test
    void aJournalNodeAdministersOnlyItsGroup() throws Exception {
        EmbeddedCluster nodes = first.nodes;
        int follower = nodes.passive();

        assertThat(nodes.awaitVoters(follower)).containsExactly(0, 1, 2);
        assertThat(nodes.active().endpoints()).isEmpty();
        assertThat(nodes.command(follower, "topic list")).contains("knows only its own group");
        nodes.start(3);
        assertThat(nodes.awaitVoters(3)).containsExactly(0, 1, 2, 3);
        assertThat(nodes.command(3, "cluster remove " + follower)).contains("is removed");

        Await.until(
                "the new nodes of the group",
                () ->
                        first.status()
                                .path("members")
                                .valueStream()
                                .map(it -> it.path("id").asInt())
                                .toList()
                                .equals(
                                        IntStream.range(0, 4)
                                                .filter(id -> id != follower)
                                                .boxed()
                                                .toList()));
        Await.until("the copy of the ledger", () -> first.holds(3, "<first"));
        writeTo(first, "later");
        assertThat(read(node, "t")).isEqualTo(written);
    }

    @Test
    void dataOfAnotherRoleOrGroupIsRefused() throws Exception {
        EmbeddedCluster nodes = first.nodes;
        nodes.awaitVoters(0);
        nodes.stop(0);
        int member = cluster.members.passive();
        cluster.members.stop(member);
        String section = "cluster: {peers: [" + nodes.peers(0) + "]%s}";
        String journal =
                "roles: [journal]\n"
                        + section.formatted(", group: 2, meta: [" + cluster.members.peers(0) + "]");

        assertThatThrownBy(() -> nodes.member(0).config(section.formatted("")).start())
                .hasMessageContaining("belongs to journal group 1");
        assertThatThrownBy(() -> nodes.member(0).config(journal).start())
                .hasMessageContaining("belongs to journal group 1");
        assertThatThrownBy(
                        () ->
                                cluster.members
                                        .member(member)
                                        .config("nodeId: " + member + "\n" + journal)
                                        .start())
                .hasMessageContaining("belongs to a member");
        assertThatThrownBy(() -> nodes.member(0).recover(true))
                .hasMessageContaining("cluster remove --group 1");

        nodes.start(0);
        nodes.awaitVoters(0);
        cluster.members.start(member);
        cluster.members.awaitVoters(member);
    }
}
