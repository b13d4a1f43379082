// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.connector.testing.MinioProcess;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.AdminClient;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;

/** A real MinIO with one bucket, which can be killed and started again. */
final class MinioBucket implements AutoCloseable {
    final int port = FreePorts.next();
    private final Path folder;
    private ServerProcess server;

    MinioBucket(Path directory) throws IOException, InterruptedException {
        folder = directory.resolve("minio");
        Files.createDirectories(folder.resolve("objects/bucket"));
        server = MinioProcess.start(folder, port);
    }

    /**
     * Returns the end of the section {@code plugins}, and the sections that put all topics into the
     * store.
     */
    String config(int cycleSeconds) {
        return """
          storage-s3: {endpoint: 'http://127.0.0.1:%d', bucket: bucket, accessKeyId: %s, secretAccessKey: %2$s}
        remoteStorage: {store: s3, cycleSeconds: %3$d}
        topics: {defaults: {remote.storage.enable: true, write.path: store}}
        """
                .formatted(port, MinioProcess.KEY, cycleSeconds);
    }

    /** Waits until the members are in sync, and all broker nodes use the store. */
    static void awaitReady(ClusterProcesses cluster) throws IOException, InterruptedException {
        cluster.awaitInSync();
        awaitReady(cluster, cluster.brokerNodes().size());
    }

    static void awaitReady(ClusterProcesses cluster, int nodes) throws InterruptedException {
        cluster.await(
                "the store on the broker nodes",
                () ->
                        new AdminClient(cluster.node(cluster.awaitActive()))
                                .call("GET", "/cluster")
                                .at("/replication/brokers")
                                .findValuesAsText("remote")
                                .equals(Collections.nCopies(nodes, "ready")));
    }

    int packCount() {
        return Objects.requireNonNullElse(
                        folder.resolve("objects/bucket/packs").toFile().list(), new String[0])
                .length;
    }

    void kill() throws InterruptedException {
        server.kill();
    }

    void restart() throws IOException, InterruptedException {
        server = MinioProcess.start(folder, port);
    }

    @Override
    public void close() throws InterruptedException {
        kill();
    }
}
