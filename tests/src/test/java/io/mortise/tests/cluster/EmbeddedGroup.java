// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The three nodes of a journal group in this JVM. */
public final class EmbeddedGroup implements AutoCloseable {
    static final Map<String, String> JOURNALED =
            Map.of("remote.storage.enable", "true", "write.path", "journal");

    /** Manages the nodes as it would members. */
    final EmbeddedCluster nodes;

    private final EmbeddedCluster members;
    private final int number;

    /** The free space that each node sees. */
    final AtomicLong usableBytes = new AtomicLong(1L << 40);

    /** Prepares a group, with further sections of mortise.yaml. */
    public EmbeddedGroup(Path folder, EmbeddedCluster members, int number, String sections)
            throws IOException {
        this.members = members;
        this.number = number;
        this.nodes =
                new EmbeddedCluster(
                                Files.createTempDirectory(folder, "group"),
                                "roles: [journal]\n" + sections,
                                (_, builder) -> builder.aroundLogs((_, files) -> disk(files)))
                        .with("group: %d, meta: [%s]".formatted(number, members.peers(0)));
    }

    private FileLayer disk(FileLayer files) {
        return new ForwardingFileLayer(files) {
            @Override
            public long usableBytes() {
                return usableBytes.get();
            }
        };
    }

    /** Starts the nodes, and waits until the group has a state on the active node. */
    public EmbeddedGroup start(String state) throws IOException, InterruptedException {
        nodes.start();
        await(state);
        return this;
    }

    void await(String state) {
        Await.until(
                "the state " + state + " of group " + number,
                () -> status().path("state").asText().equals(state));
    }

    /** Returns the group's entry in the status of the active node, which may be missing. */
    JsonNode status() {
        return members.status(members.awaitActive())
                .path("groups")
                .valueStream()
                .filter(it -> it.path("id").asInt() == number)
                .findAny()
                .orElse(MissingNode.getInstance());
    }

    /** Returns true if a running node has a text in the files of its engine. */
    boolean holds(String text) {
        return nodes.runningNodes().stream().anyMatch(id -> holds(id, text));
    }

    boolean holds(int id, String text) {
        return TieredBrokers.objectsWith(nodes.data(id), text).stream()
                .map(it -> nodes.data(id).relativize(it).toString())
                .anyMatch(it -> !it.contains("raft/"));
    }

    /** Returns the size of the ledgers, once it includes all that the leader has taken. */
    long awaitBytes() {
        Await.until(
                "the size of the ledgers", () -> status().path("bytes").asLong() > writtenBytes());
        return status().path("bytes").asLong();
    }

    /** Returns the size of the packs that the present leader has taken. */
    long writtenBytes() {
        return status().path("writtenBytes").asLong();
    }

    /** Writes records until this group has taken one, and returns all. */
    List<String> writeUntilUsed(EmbeddedBroker node, String topic, String name) throws Exception {
        List<String> written = new ArrayList<>();
        long before = writtenBytes();
        try (var producer = StoreCluster.producer(node, Map.of())) {
            while (writtenBytes() <= before) {
                List<String> next = StoreCluster.values(name + written.size() + "-", 1);
                StoreCluster.send(producer, topic, next);
                written.addAll(next);
            }
        }
        return written;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
