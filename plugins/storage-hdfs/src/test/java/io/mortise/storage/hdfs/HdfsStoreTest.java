// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.tck.ObjectStoreTck;

import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs the kit against Hadoop's mini cluster. */
@Tag("system")
class HdfsStoreTest extends ObjectStoreTck {
    private static final String FOLDER_LIMIT = "dfs.namenode.fs-limits.max-directory-items";
    private static final int FOLDER_ENTRIES = 1_024;

    @TempDir private static Path folder;
    private static MiniDFSCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        var settings = new HdfsConfiguration();
        settings.setInt(FOLDER_LIMIT, FOLDER_ENTRIES);
        cluster = new MiniDFSCluster.Builder(settings, folder.toFile()).build();
        cluster.getFileSystem().mkdirs(new org.apache.hadoop.fs.Path("/mortise"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Override
    protected ObjectStore open() {
        return open(Map.of("uri", cluster.getURI() + "/mortise"));
    }

    private static ObjectStore open(Map<String, String> settings) {
        return new HdfsStoreProvider().open(context(settings));
    }

    @Override
    protected ObjectStore openUnavailable() {
        return open(Map.of("uri", cluster.getURI() + "/missing"));
    }

    @Test
    void aFullFolderNamesItsLimitAndLeavesNoFile() throws IOException {
        for (int i = 0; i < FOLDER_ENTRIES; i++) {
            cluster.getFileSystem().mkdirs(new org.apache.hadoop.fs.Path("/mortise/full/" + i));
        }
        try (ObjectStore store = open()) {
            assertThatThrownBy(() -> store.put("full/a", ByteBuffer.allocate(1)))
                    .hasMessageContaining(FOLDER_LIMIT);
            assertThat(keys(store, ".incoming/")).isEmpty();
        }
    }

    @Test
    void usesTheSiteFilesAndTheUser(@TempDir Path config) throws IOException {
        var settings =
                Map.of("uri", cluster.getURI() + "/mortise", "configDirectory", config.toString());
        assertThatThrownBy(() -> open(settings)).hasMessageContaining("has no core-site.xml");
        Files.writeString(
                config.resolve("hdfs-site.xml"),
                "<configuration><property><name>dfs.replication</name><value>2</value></property></configuration>");
        try (ObjectStore store = open(settings);
                ObjectStore stranger =
                        open(
                                Map.of(
                                        "uri",
                                        cluster.getURI() + "/mortise",
                                        "user",
                                        "unprivileged"))) {
            store.put("site/a", ByteBuffer.allocate(1));
            assertThat(
                            cluster.getFileSystem()
                                    .getFileStatus(new org.apache.hadoop.fs.Path("/mortise/site/a"))
                                    .getReplication())
                    .isEqualTo((short) 2);
            assertThatThrownBy(() -> stranger.read("site/a", 0, 1))
                    .hasMessageContaining("Permission denied");
        }
    }

    @Test
    @Tag("deep")
    @SuppressWarnings("JUnitMethodInvoked") // Only adds the tag.
    @Override
    public void listsMoreThanAPageWhileTheVisitorDeletes() throws Exception {
        super.listsMoreThanAPageWhileTheVisitorDeletes();
    }

    /** Needs the packaged bundle. */
    @Test
    @Tag("deep")
    void theInstalledBundleReceivesABackup(@TempDir Path data) throws Exception {
        Path jar =
                Path.of(
                        "target",
                        "mortise-storage-hdfs-" + System.getProperty("mortise.version") + ".jar");
        String config =
                "remoteStorage: {store: hdfs}\nplugins: {storage-hdfs: {uri: '%s/mortise'}}"
                        .formatted(cluster.getURI());
        try (var broker =
                        EmbeddedBroker.builder(data)
                                .plugins("storage-segment", "storage-tiered")
                                .config(config)
                                .start();
                var bundle = Files.newInputStream(jar);
                ObjectStore store = open()) {
            broker.plugins().install(broker.plugins().receive(bundle));
            Await.until(
                    "a complete backup",
                    () -> {
                        try {
                            return keys(store, "backups/").toString().contains("complete");
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
        assertThat(EmbeddedBroker.builder(data).config(config).verifyRemote().logs()).isPositive();
    }
}
