// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.kafkaconnect.plugin.PluginFolders;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders.Found;
import io.mortise.spi.connector.Settings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Plugins as operators lay them out and replace them. */
final class PluginFoldersTest {
    @TempDir Path folder;

    private static String described(DroppedConnectors dropped, String version) {
        Map<String, String> settings =
                Map.of("connector.class", "ScriptedSource", "connector.plugin.version", version);
        return Objects.requireNonNull(dropped.host().find(settings)).description();
    }

    @Test
    void latestVersionRunsUnlessAnotherIsNamed() throws Exception {
        for (String version : List.of("2.1.0", "3.9.0", "3.10.0")) {
            DroppedConnectors.scripted(folder.resolve(version + ".jar"), version);
        }
        try (var dropped = new DroppedConnectors(folder)) {
            assertThat(described(dropped, "")).contains("3.10.0");
            assertThat(described(dropped, "3.9.0")).contains("3.9.0");
            assertThatThrownBy(() -> described(dropped, "4"))
                    .hasMessageContainingAll("no version 4", "2.1.0");
        }
    }

    @Test
    void installedJarIsLoadedOnlyWhileItIsUnchanged(@TempDir Path store) throws Exception {
        Path jar = store.resolve("scripted.jar");
        DroppedConnectors.scripted(jar, "1.0");
        byte[] bytes = Files.readAllBytes(jar);
        Files.writeString(
                folder.resolve("scripted.installed"),
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes))
                        + "  "
                        + folder.relativize(jar));
        DroppedConnectors.scripted(jar, "6.6.6.6.6");
        try (var folders =
                new PluginFolders(
                        List.of(folder), store.resolve("copies"), getClass().getClassLoader())) {
            assertThat(folders.connectors()).isEmpty();
            Files.write(jar, bytes);
            assertThat(folders.connectors().getLast().version()).isEqualTo("1.0");
        }
    }

    @Test
    void linkToAFolderIsAPlugin(@TempDir Path elsewhere) throws Exception {
        DroppedConnectors.scripted(elsewhere.resolve("scripted.jar"), "1.0");
        Files.createSymbolicLink(folder.resolve("linked"), elsewhere);
        try (var dropped = new DroppedConnectors(folder)) {
            assertThat(described(dropped, "")).contains("linked");
        }
    }

    @Test
    void jarThatIsWrittenOverStaysForThoseWhoUseIt(@TempDir Path copies) throws Exception {
        DroppedConnectors.scripted(folder.resolve("scripted.jar"), "1");
        try (var folders =
                new PluginFolders(List.of(folder), copies, getClass().getClassLoader())) {
            Found old = folders.connectors().getLast();
            try (var _ = old.plugin().use()) {
                DroppedConnectors.scripted(folder.resolve("scripted.jar"), "2.0.1");
                assertThat(folders.connectors().getLast().version()).isEqualTo("2.0.1");
                assertThat(old.version()).isEqualTo("1");
            }
            assertThat(jars(copies)).isEqualTo(1);
        }
    }

    @Test
    void upgradedHostKeepsItsCopiesWhenTheOldOneEnds() throws Exception {
        DroppedConnectors.scripted(folder.resolve("scripted.jar"), "1.5");
        Path copies = folder.resolve(".unpacked");
        Files.createFile(Files.createDirectories(copies.resolve("killed")).resolve("left.jar"));
        var old = new DroppedConnectors(folder);
        assertThat(described(old, "")).contains("1.5");
        try (var upgraded = new DroppedConnectors(folder)) {
            assertThat(described(upgraded, "")).contains("1.5");
            old.close();
            assertThat(jars(copies)).isEqualTo(1);
            assertThat(described(upgraded, "")).contains("1.5");
        }
    }

    private static long jars(Path below) throws IOException {
        try (Stream<Path> files = Files.walk(below)) {
            return files.filter(it -> it.toString().endsWith(".jar")).count();
        }
    }

    /** As converters for schema registries load their naming strategies. */
    @Test
    void converterOfAnotherPluginFindsItsOwnClasses(@TempDir Path build) throws Exception {
        Path source =
                Files.writeString(
                        build.resolve("Own.java"),
                        """
                        import org.apache.kafka.common.config.ConfigDef;
                        public class Own extends org.apache.kafka.connect.storage.StringConverter {
                            public void configure(java.util.Map<String, ?> settings, boolean key) {
                                ConfigDef.parseType("strategy", "Own", ConfigDef.Type.CLASS);
                            }
                        }
                        """);
        run("javac", "-proc:none", source.toString());
        run("jar", "cf", folder.resolve("own.jar").toString(), "-C", build.toString(), "Own.class");
        try (var dropped = new DroppedConnectors(folder).withFiles()) {
            assertThat(
                            dropped.sink("FileStreamSink")
                                    .validate(new Settings(Map.of("value.converter", "Own"))))
                    .isEmpty();
        }
    }

    private static void run(String tool, String... arguments) {
        assertThat(
                        ToolProvider.findFirst(tool)
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .isZero();
    }
}
