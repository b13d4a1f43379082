// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.testing.Await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Brokers in this JVM whose object store is a directory. */
final class TieredBrokers {
    private TieredBrokers() {}

    /** {@code $NODE} in the bucket's path stands for the node's id. */
    static EmbeddedCluster create(Path folder, Path bucket) {
        return new EmbeddedCluster(
                folder,
                """
                logs: {retentionCheckSeconds: 1, compactionCheckSeconds: 1}
                remoteStorage: {store: directory}
                plugins: {storage-directory: {path: '%s'}, auth-builtin: {iterations: 10000}}
                """
                        .formatted(bucket),
                (_, builder) ->
                        builder.plugins(
                                "storage-segment",
                                "storage-memory",
                                "storage-tiered",
                                "storage-directory",
                                "auth-builtin",
                                "protocol-kafka",
                                "protocol-mqtt"));
    }

    /** Returns the configs of a topic that keeps nothing locally, with further names and values. */
    static Map<String, String> cold(String... more) {
        var configs =
                new HashMap<>(Map.of("remote.storage.enable", "true", "local.retention.ms", "0"));
        for (int i = 0; i < more.length; i += 2) {
            configs.put(more[i], more[i + 1]);
        }
        return configs;
    }

    static void awaitCold(EmbeddedCluster brokers, String topic) {
        Await.until(
                "the end of the local records of " + topic,
                () -> {
                    Partition log = brokers.partition(topic);
                    return log.localStartOffset() == log.highWatermark();
                });
    }

    /** Writes values, which become one object. */
    static void produceCold(EmbeddedCluster brokers, String topic, String... values)
            throws Exception {
        brokers.produce(topic, List.of(values));
        awaitCold(brokers, topic);
    }

    static void sync(EmbeddedCluster brokers) {
        assertThat(run(brokers, "remote sync")).contains("is up to date");
    }

    static String run(EmbeddedCluster brokers, String command) {
        return brokers.command(brokers.awaitActive(), command);
    }

    /** Returns the objects that contain a text. */
    static List<Path> objectsWith(Path bucket, String text) {
        List<Path> found = new ArrayList<>();
        for (File file : Objects.requireNonNullElse(bucket.toFile().listFiles(), new File[0])) {
            try {
                if (file.isFile()
                        && Files.readString(file.toPath(), StandardCharsets.ISO_8859_1)
                                .contains(text)) {
                    found.add(file.toPath());
                } else if (!file.isHidden()) {
                    found.addAll(objectsWith(file.toPath(), text));
                }
            } catch (NoSuchFileException _) {
                // A sweep has deleted it.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return found;
    }
}
