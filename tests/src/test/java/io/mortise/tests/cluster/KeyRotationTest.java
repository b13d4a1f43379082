// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.cli.Main;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The cluster key is replaced while clients work. */
@Tag("deep")
class KeyRotationTest {
    @TempDir private Path folder;

    @Test
    void threeStagesEndWithTheOldKeyRefused() throws Exception {
        Path key = folder.resolve("cluster.key");
        key(key.toString());
        Path old = Files.copy(key, folder.resolve("old"));
        for (int id : EmbeddedCluster.NODES) {
            give(key, id);
        }
        try (var cluster =
                new EmbeddedCluster(folder, "").with("key: '" + folder + "/$NODE.key'").start()) {
            cluster.createTopic(CountingClients.TOPIC, Map.of());
            cluster.awaitVoters(0);
            JsonNode before = cluster.status(0).findValue("keys");
            try (var clients = new CountingClients(cluster.bootstrap())) {
                for (int stage = 1; stage <= 3; stage++) {
                    assertThat(key("--rotate", key.toString())).contains("Stage " + stage);
                    for (int id : EmbeddedCluster.NODES) {
                        give(key, id);
                        cluster.restart(id);
                    }
                    clients.awaitProgress();
                }
            }
            assertThat(Set.copyOf(cluster.status(2).findValues("keys")))
                    .hasSize(1)
                    .doesNotContain(before);

            cluster.stop(2);
            give(old, 2);
            cluster.start(2);

            Await.until(
                    "the refusal",
                    () -> cluster.command(0, "cluster status").contains("different cluster.key"));
        }
    }

    private void give(Path key, int id) throws IOException {
        Files.copy(key, folder.resolve(id + ".key"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static String key(String... arguments) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        assertThat(
                        Main.run(
                                writer,
                                writer,
                                Stream.concat(Stream.of("cluster", "key"), Stream.of(arguments))
                                        .toArray(String[]::new)))
                .isZero();
        return output.toString();
    }
}
