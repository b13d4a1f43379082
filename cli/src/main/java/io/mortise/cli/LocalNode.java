// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One node of {@code mortise cluster local}: its folder, its ports and its process. */
final class LocalNode {
    static final int NODES = 3;
    static final int PORTS_PER_NODE = 20;

    /** The listeners in the order of their ports. */
    private static final List<String> LISTENERS =
            List.of(
                    "admin",
                    "mqtt",
                    "kafka",
                    "amqp",
                    "amqp-management",
                    "amqp-prometheus",
                    "rocketmq-grpc");

    /** RocketMQ also opens the port two below its own. */
    private static final int ROCKETMQ_OFFSET = 12;

    private static final int RAFT_OFFSET = 15;

    private final int id;
    private final Path folder;
    private final int firstPort;
    private @Nullable Process process;

    /**
     * Creates a node that is not running.
     *
     * @param firstPort the first port of node 0
     */
    LocalNode(int id, Path clusterFolder, int firstPort) {
        this.id = id;
        this.folder = clusterFolder.resolve(isMember() ? "node" + id : name());
        this.firstPort = firstPort;
    }

    boolean isMember() {
        return id < NODES;
    }

    /** A broker node gets its id from the cluster, so it is shown by its folder. */
    String name() {
        return isMember() ? Integer.toString(id) : "broker" + (id - NODES);
    }

    int id() {
        return id;
    }

    Path data() {
        return folder.resolve("data");
    }

    Path log() {
        return folder.resolve("mortise.log");
    }

    int port(String listener) {
        int offset = listener.equals("rocketmq") ? ROCKETMQ_OFFSET : LISTENERS.indexOf(listener);
        return firstPort + id * PORTS_PER_NODE + offset;
    }

    /** Writes the node's mortise.yaml, unless an earlier run has written the same ports. */
    void configure(@Nullable Path store) throws IOException {
        String peers =
                IntStream.range(0, NODES)
                        .mapToObj(
                                node ->
                                        node
                                                + "@127.0.0.1:"
                                                + (firstPort + node * PORTS_PER_NODE + RAFT_OFFSET))
                        .collect(Collectors.joining(", "));
        Path file = Files.createDirectories(folder.resolve("conf")).resolve("mortise.yaml");
        if (Files.exists(file)) {
            if (!Files.readString(file).contains(peers)) {
                throw CommandFailure.refused(
                        file + " has other ports; use the same --port as before, or another --dir");
            }
            if (store != null && !Files.readString(file).contains("remoteStorage")) {
                throw CommandFailure.refused(
                        file + " has no object store; omit --store, or use another --dir");
            }
            return;
        }
        var text =
                new StringBuilder(
                        (isMember()
                                        ? "nodeId: " + id + "\ncluster:\n  peers: ["
                                        : "roles: [broker]\ncluster:\n  meta: [")
                                + peers
                                + "]\nlisteners:\n");
        for (String listener : LISTENERS) {
            text.append("  ")
                    .append(listener)
                    .append(": {port: ")
                    .append(port(listener))
                    .append("}\n");
        }
        text.append("  rocketmq: {port: ").append(port("rocketmq")).append("}\n");
        if (store != null) {
            text.append(
                    "remoteStorage: {store: directory}\nplugins:\n  storage-directory: {path: '%s'}\n"
                            .formatted(store.toString().replace("'", "''")));
        }
        Files.writeString(file, text);
    }

    /** Starts the node with the launcher of the distribution in {@code home}. */
    synchronized void start(Path home) throws IOException {
        var builder =
                new ProcessBuilder(
                        home.resolve("bin/mortise").toString(),
                        "start",
                        "--conf",
                        folder.resolve("conf").toString(),
                        "--data",
                        data().toString());
        Map<String, String> environment = builder.environment();
        // Each launcher would size its heap for the whole machine, and train a cache of its own.
        environment.putIfAbsent("MORTISE_JAVA_OPTS", "-Xmx512m");
        if (!Files.isDirectory(home.resolve("lib/cache"))) {
            environment.putIfAbsent("MORTISE_AOT", "off");
        }
        process =
                builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                        .start();
    }

    /** Returns the node's latest process, which may have ended, or null before the first start. */
    synchronized @Nullable Process process() {
        return process;
    }

    /** Returns true if the node is ready and, if it is a member, active. */
    boolean serves() {
        try {
            var control = new ControlClient(data(), null);
            return (!isMember()
                            || control.get("/cluster").path("replication").path("active").asInt(-1)
                                    == id)
                    && control.get("/health").path("ready").asBoolean();
        } catch (CommandFailure down) {
            return false;
        }
    }
}
