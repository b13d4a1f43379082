// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Unmodified third-party Kafka Connect archives, downloaded by {@code .ci/connectors}. */
public final class ConnectorArchive {
    private ConnectorArchive() {}

    /** Returns a folder with all jars of the catalogue, for {@code connector install --from}. */
    public static Path catalogJars() {
        Path jars = TestTools.servers().resolve("catalog");
        if (!Files.isDirectory(jars)) {
            throw TestTools.missing("The folder with the catalogue's jars");
        }
        return jars;
    }

    /**
     * Links a connector archive into a folder.
     *
     * @param beginning the prefix of the archive's file name
     */
    public static void drop(String beginning, Path into) throws IOException {
        Path all = TestTools.servers().resolve("kafka-connect");
        if (Files.isDirectory(all)) {
            try (var found = Files.newDirectoryStream(all, beginning + "*")) {
                for (Path archive : found) {
                    Files.createDirectories(into);
                    Files.createSymbolicLink(into.resolve(archive.getFileName()), archive);
                    return;
                }
            }
        }
        throw TestTools.missing("The Kafka Connect connector " + beginning);
    }
}
