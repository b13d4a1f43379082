// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

class AssemblyTest {
    @TempDir Path home;
    @TempDir Path folder;

    @BeforeEach
    void install() throws IOException {
        Path root = Path.of(System.getProperty("mortise.root"));
        write(
                Installation.FEATURES,
                Files.readString(root.resolve("distribution/src/main/features/features.json")));
        write("conf/logging.properties", "");
        write("conf/mortise.yaml", "password: secret");
        write("conf/users.yaml", "secret");
        write("data/admin.token", "secret");
        write("runtime/bin/java", "");
        for (String jar :
                List.of(
                        "mortise-kernel-1",
                        "mortise-kernel-remote-1",
                        "mortise-kernel-ingest-1",
                        "netty-tcnative-classes-2",
                        "ratis-server-3")) {
            jar("lib/kernel/" + jar, "class", "");
        }
        bundle("plugins", "storage-segment", "storage");
        bundle("plugins", "storage-tiered", "remote");
        bundle("plugins", "protocol-mqtt", "protocol");
        bundle("connectors", "storage-hdfs", "remote");
        bundle("connectors", "connector-redis", "connector");
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(home.resolve(path).getParent());
        Files.writeString(home.resolve(path), text);
    }

    private void bundle(String directory, String id, String kind) throws IOException {
        jar(
                directory + "/" + id,
                "META-INF/mortise/plugin.json",
                "{\"id\": \"%s\", \"kind\": \"%s\"}".formatted(id, kind));
    }

    private void jar(String name, String entry, String text) throws IOException {
        write(name + ".jar", "");
        try (var zip = new ZipOutputStream(Files.newOutputStream(home.resolve(name + ".jar")))) {
            zip.putNextEntry(new ZipEntry(entry));
            zip.write(text.getBytes(UTF_8));
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.filter(Files::isRegularFile)
                    .map(it -> folder.relativize(it).toString())
                    .toList();
        }
    }

    @Test
    void copiesThePartsAndTheirRequirementsButNoSettingsOrData() throws Exception {
        Assembly made = Assembly.create(home, folder, List.of("storage-hdfs"), true);

        assertThat(made.features()).containsExactly("remote");
        assertThat(files())
                .containsExactlyInAnyOrder(
                        "assembly.json",
                        "conf/logging.properties",
                        "conf/mortise.yaml",
                        "lib/features.json",
                        "lib/kernel/mortise-kernel-1.jar",
                        "lib/kernel/mortise-kernel-remote-1.jar",
                        "plugins/storage-hdfs.jar",
                        "plugins/storage-segment.jar",
                        "plugins/storage-tiered.jar",
                        "runtime/bin/java");
        assertThat(folder.resolve("conf/mortise.yaml")).content().doesNotContain("secret");
        assertThat(Assembly.selectionOf(folder)).containsExactly("storage-hdfs");
    }

    @Test
    void anOptionalLibraryIsCopiedIfItIsNamed() throws Exception {
        Assembly.create(home, folder, List.of("boringssl"), false);

        assertThat(files()).contains("lib/kernel/netty-tcnative-classes-2.jar");
    }

    @Test
    void aFeatureBringsThoseThatItRequires() throws Exception {
        assertThat(Assembly.create(home, folder, List.of("ingest"), false).features())
                .containsExactly("cluster", "ingest", "remote");
        assertThat(files())
                .contains("lib/kernel/ratis-server-3.jar")
                .doesNotContain("runtime/bin/java");
    }

    @Test
    void refusesAPartThatTheInstallationLacks() throws Exception {
        assertThatThrownBy(() -> Assembly.create(home, folder, List.of("mqtt"), true))
                .hasMessageContainingAll("no plugin or feature 'mqtt'", "protocol-mqtt");
        assertThatThrownBy(() -> Assembly.create(home, folder, List.of("connector-redis"), true))
                .hasMessageContaining("no plugin or feature 'connectors'");
        assertThat(files()).isEmpty();
    }

    @Test
    void refusesAFolderThatCannotBeOnAClassPath() throws Exception {
        Path target = folder.resolve("a" + File.pathSeparator + "b");

        assertThatThrownBy(() -> Assembly.create(home, target, List.of("protocol-mqtt"), true))
                .hasMessageContaining("cannot run from");
        assertThat(files()).isEmpty();
    }

    @Test
    void leavesAFolderThatIsNotEmptyAlone() throws Exception {
        Files.writeString(folder.resolve("notes"), "mine");

        assertThatThrownBy(() -> Assembly.create(home, folder, List.of("protocol-mqtt"), true))
                .hasMessageContaining("is not empty");
        assertThat(files()).containsExactly("notes");
        assertThatThrownBy(() -> Assembly.selectionOf(folder))
                .hasMessageContaining("was not assembled");
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void aFailureLeavesTheTargetEmpty() throws Exception {
        write("lib/kernel/torn.jar", "no archive");

        assertThatThrownBy(() -> Assembly.create(home, folder, List.of("protocol-mqtt"), true))
                .isInstanceOf(IOException.class);
        assertThat(folder).isEmptyDirectory();
    }
}
