// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.runtime.DiskFileLayer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

final class DataDirectoryTest {
    @TempDir Path folder;

    private DataDirectory open() throws Exception {
        return DataDirectory.open(new DiskFileLayer(folder), "data", 3, null, new Random(1));
    }

    @Test
    void keepsItsIdentity() throws Exception {
        String id;
        try (DataDirectory first = open()) {
            id = first.clusterId();
            assertThat(id).hasSize(22).matches("[A-Za-z0-9_][A-Za-z0-9_-]{21}");
        }
        try (DataDirectory again =
                DataDirectory.open(new DiskFileLayer(folder), "data", 3, null, new Random(2))) {
            assertThat(again.clusterId()).isEqualTo(id);
        }
    }

    @Test
    void raisesAnOlderVersionSoThatEarlierReleasesRefuseTheData() throws Exception {
        Path properties = folder.resolve("meta.properties");
        Files.writeString(properties, "format.version=1\ncluster.id=x\nnode.id=3\n");

        open().close();

        assertThat(Files.readAllLines(properties))
                .contains(
                        "format.version=" + DataDirectory.FORMAT_VERSION,
                        "cluster.id=x",
                        "node.id=3");
        open().close();
    }

    @Test
    void aMemberStaysAMemberWhenItsVersionIsRaised() throws Exception {
        Files.writeString(
                folder.resolve("meta.properties"), "format.version=2\ncluster.id=x\nnode.id=3\n");

        DataDirectory.openAsMember(new DiskFileLayer(folder), "data", 3, new Random(1)).close();

        assertThatThrownBy(this::open).hasMessageContaining("belongs to a member of a cluster");
    }

    @Test
    void closesItsFoldersToOtherUsersAndLeavesTheRest() throws Exception {
        for (String name : List.of("", "metadata", "logs", "cluster", "foreign")) {
            Files.setAttribute(Files.createDirectories(folder.resolve(name)), "unix:mode", 02775);
        }
        Files.writeString(
                folder.resolve("meta.properties"), "format.version=6\ncluster.id=x\nnode.id=3\n");

        open().close();

        assertThat(List.of(mode("metadata"), mode("logs"), mode("cluster"))).containsOnly("2770");
        assertThat(List.of(mode(""), mode("foreign"))).containsOnly("2775");
    }

    private String mode(String name) throws Exception {
        return Integer.toOctalString(
                (int) Files.getAttribute(folder.resolve(name), "unix:mode") & 07777);
    }

    @Test
    void isOwnedByOneProcess() throws Exception {
        try (DataDirectory _ = open()) {
            assertThatThrownBy(this::open)
                    .hasMessageContaining("the data directory data is in use by another Mortise");
        }
        open().close();
    }

    @Test
    void refusesWhatARestoreLeftHalfDone() throws Exception {
        Files.createDirectory(folder.resolve(DataDirectory.RESTORING));

        assertThatThrownBy(this::open).hasMessageContaining("has not finished");
    }

    @Test
    void refusesANewerFormatNamingBothVersions() throws Exception {
        Files.writeString(
                folder.resolve("meta.properties"), "format.version=99\ncluster.id=x\nnode.id=3\n");
        assertThatThrownBy(this::open)
                .hasMessageContaining("format version 99")
                .hasMessageContaining("understands " + DataDirectory.FORMAT_VERSION);
        Files.writeString(
                folder.resolve("meta.properties"), "format.version=1\ncluster.id=x\nnode.id=4\n");
        assertThatThrownBy(this::open)
                .hasMessageContaining("node 4")
                .hasMessageContaining("node 3");
    }
}
