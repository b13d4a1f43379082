// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.EmbeddedGroup.JOURNALED;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster with a broker node, a journal group and the topic {@code t}, which the group has
 * served.
 */
abstract class JournalFixture {
    @TempDir Path folder;
    StoreCluster cluster;
    EmbeddedBroker node;
    EmbeddedGroup first;

    /** The records of {@code t}. */
    final List<String> written = new ArrayList<>();

    private final List<EmbeddedGroup> groups = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = new StoreCluster(folder);
        node = cluster.startNode();
        assertThat(
                        cluster.run(
                                "topic create t --config remote.storage.enable=true --config"
                                        + " write.path=journal"))
                .contains("has no journal group");
        first = group(1, "").start("ready");
        cluster.members.createTopic("t", JOURNALED);
        writeTo(first, "first");
    }

    @AfterEach
    void stop() {
        cluster.close();
        groups.forEach(EmbeddedGroup::close);
    }

    EmbeddedGroup group(int number, String sections) throws IOException {
        groups.add(new EmbeddedGroup(folder, cluster.members, number, sections));
        return groups.getLast();
    }

    void write(String name, int count) throws Exception {
        written.addAll(StoreCluster.produce(node, "t", StoreCluster.values(name, count)));
    }

    void writeTo(EmbeddedGroup group, String name) throws Exception {
        written.addAll(group.writeUntilUsed(node, "t", name));
    }

    /** Replaces the broker node, whose cache has the packs. */
    void emptyCache() throws Exception {
        cluster.stopNodes();
        node = cluster.startNode();
    }

    /** Returns the active node. It stops last, because a successor would upload the records. */
    int stopMembers() throws Exception {
        cluster.stopNodes();
        int active = cluster.members.awaitActive();
        for (int id : EmbeddedCluster.NODES) {
            if (id != active) {
                cluster.members.stop(id);
            }
        }
        cluster.members.stop(active);
        return active;
    }

    /** Waits until the leader of a group has an alarm. */
    static void awaitOwnAlarm(EmbeddedGroup group, String text) {
        Await.until(
                "the group's alarm '" + text + "'",
                () -> group.nodes.command(group.nodes.awaitActive(), "status").contains(text));
    }

    void awaitAlarm(String text) {
        Await.until("the alarm '" + text + "'", () -> cluster.run("status").contains(text));
    }
}
