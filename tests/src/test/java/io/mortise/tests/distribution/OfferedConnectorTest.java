// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.KafkaRead;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Connectors that came with the broker and run where somebody uses them. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("system")
class OfferedConnectorTest {
    private static final String PLUGIN = "connector-http";

    @TempDir private Path data;

    private String mortise(String... words) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        String[] whole = Arrays.copyOf(words, words.length + 2);
        whole[words.length] = "--data";
        whole[words.length + 1] = data.toString();
        io.mortise.cli.Main.run(out, out, whole);
        return said.toString();
    }

    private EmbeddedBroker start() throws Exception {
        return EmbeddedBroker.builder(data).bundles(Shipped.home().resolve("plugins")).start();
    }

    @Test
    void isInstalledByItsIdWhenItIsFirstUsed() throws Exception {
        String installed =
                "plugin '" + PLUGIN + "' " + System.getProperty("mortise.version") + " is ";
        try (EmbeddedBroker broker = start()) {
            assertThat(broker.plugins().offered()).contains(PLUGIN);
            assertThat(mortise("connector", "types"))
                    .containsPattern(
                            PLUGIN + " .* not installed: mortise plugin install " + PLUGIN);
            assertThat(mortise("connector", "describe", PLUGIN))
                    .contains("is not installed (mortise plugin install " + PLUGIN + ")");
            String[] create = {
                "connector",
                "create",
                "hook",
                "--plugin",
                PLUGIN,
                "--topics",
                "none",
                "--set",
                "url=http://127.0.0.1:1/"
            };
            assertThat(mortise(create))
                    .startsWith(installed + "installed")
                    .contains("connector 'hook' is created");
            assertThat(mortise("plugin", "install", PLUGIN)).contains("is installed already");
            assertThat(mortise("plugin", "upgrade", PLUGIN)).isEqualTo(installed + "active\n");
        }
        try (EmbeddedBroker broker = start()) {
            assertThat(broker.plugins().status(PLUGIN).shipped()).isTrue();
            assertThat(mortise("connector", "list")).contains("hook");
            assertThat(mortise("plugin", "uninstall", PLUGIN, "--force"))
                    .isEqualTo(installed + "uninstalled\n");
            assertThat(broker.plugins().offered()).contains(PLUGIN);
        }
    }

    @Test
    void followsAnUpgradeOfTheBrokerWithItsPositions(@TempDir Path home) throws Exception {
        String version = System.getProperty("mortise.version");
        Path plugins = Files.createDirectory(home.resolve("plugins"));
        for (String id : List.of("storage-segment", "protocol-kafka")) {
            String name = "mortise-" + id + "-" + version + ".jar";
            Files.copy(Shipped.home().resolve("plugins").resolve(name), plugins.resolve(name));
        }
        Path current =
                Shipped.home().resolve("connectors/mortise-connector-file-" + version + ".jar");
        Path optional =
                Files.createDirectory(home.resolve("connectors")).resolve(current.getFileName());
        copyAsVersion(current, optional, version, "0.4.0");
        Path file = Files.createDirectories(data.resolve("connector-file")).resolve("lines.log");
        Files.writeString(file, "1\n2\n");
        try (var broker = EmbeddedBroker.builder(data).bundles(plugins).start()) {
            mortise("topic", "create", "lines", "--partitions", "1");
            create("reader", "connector-file", "type=source", "path=lines.log", "topic=lines");
            awaitLines(broker, "1", "2");
        }

        Path older = Files.move(optional, home.resolve("older.jar"));
        Files.copy(current, optional);
        Files.writeString(file, "3\n", StandardOpenOption.APPEND);
        var upgraded = EmbeddedBroker.builder(data).bundles(plugins);
        try (var broker = upgraded.config("security: {requireSignedPlugins: true}").start()) {
            assertThat(mortise("plugin", "list"))
                    .containsPattern(version + " +ACTIVE +.shipped. +replaces the installed 0.4.0");
            awaitLines(broker, "1", "2", "3");
            assertThat(mortise("plugin", "upgrade", older.toString())).contains("is not signed");
        }
        try (var _ = upgraded.config("").start()) {
            assertThat(mortise("plugin", "upgrade", older.toString()))
                    .contains("copy their data again");
            mortise("plugin", "stop", "connector-file");
            mortise("plugin", "upgrade", older.toString());
            mortise("plugin", "start", "connector-file");
            assertThat(mortise("plugin", "list"))
                    .containsPattern(
                            "0.4.0 +ACTIVE +pinned; the newer " + version + " is available");
        }
    }

    private void awaitLines(EmbeddedBroker broker, String... lines) throws Exception {
        String bootstrap = "127.0.0.1:" + broker.port("kafka");
        ConnectorBroker.await(
                () ->
                        KafkaRead.all(bootstrap, "lines").stream()
                                .map(record -> record.value())
                                .toList()
                                .equals(List.of(lines)),
                () -> mortise("connector", "list"));
    }

    private static void copyAsVersion(Path jar, Path copy, String version, String other)
            throws IOException {
        try (var in = new ZipInputStream(Files.newInputStream(jar));
                var out = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                byte[] bytes = in.readAllBytes();
                if (entry.getName().equals("META-INF/mortise/plugin.json")) {
                    bytes = new String(bytes, UTF_8).replace(version, other).getBytes(UTF_8);
                }
                out.putNextEntry(new ZipEntry(entry.getName()));
                out.write(bytes);
            }
        }
    }

    /** Needs a process of its own, because the driver is on the class path of the tests. */
    @Test
    void aMissingDriverIsReportedBeforeTheTopicExists() throws Exception {
        try (var broker = new BrokerProcess(data).start()) {
            assertThat(
                            broker.command(
                                    "connector",
                                    "create",
                                    "orders",
                                    "--plugin",
                                    "connector-jdbc",
                                    "--topics",
                                    "none",
                                    "--set",
                                    "pk.fields=id",
                                    "--set",
                                    "connection.url=jdbc:mysql://127.0.0.1:"
                                            + FreePorts.next()
                                            + "/shop"))
                    .contains("FAILED", "com.mysql:mysql-connector-j");
        }
    }

    /**
     * Debezium finds the plugin's converters and snapshot query only through the bundle's loaders.
     */
    @Test
    @Tag("deep")
    void changeCaptureIsExactInsideItsBundle() throws Exception {
        Path driver =
                Path.of(
                        com.mysql.cj.jdbc.Driver.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        try (var postgres = new PostgresServer();
                var mysql = MySqlServer.mysql();
                var connection = DriverManager.getConnection(mysql.url(""), "root", "");
                var statement = connection.createStatement();
                var _ = start()) {
            Files.copy(
                    driver,
                    Files.createDirectories(data.resolve("connector-debezium/drivers"))
                            .resolve("mysql.jar"));
            postgres.execute("ALTER SYSTEM SET wal_level = logical");
            postgres.stop();
            postgres.start();
            postgres.execute(
                    "CREATE TABLE item AS SELECT 19.99::numeric AS n; CREATE TABLE copy (n"
                            + " numeric)");
            statement.execute("CREATE DATABASE shop");
            statement.execute("CREATE TABLE shop.item (n float) AS SELECT 1234567 AS n");
            create(
                    "a",
                    "connector-debezium",
                    "type=postgresql",
                    "database.hostname=127.0.0.1",
                    "database.port=" + postgres.rows("SHOW port").getFirst(),
                    "database.user=shop",
                    "database.dbname=postgres",
                    "table.include.list=public.item",
                    "unwrap=true");
            create(
                    "b",
                    "connector-debezium",
                    "type=mysql",
                    "database.hostname=127.0.0.1",
                    "database.port=" + mysql.port(),
                    "database.user=root",
                    "database.server.id=7",
                    "table.include.list=shop.item",
                    "unwrap=true");
            create(
                    "copy",
                    "connector-jdbc",
                    "topics.regex=.*item",
                    "connection.url=" + postgres.url(),
                    "connection.user=shop",
                    "table.name.format=copy",
                    "insert.mode=insert");
            ConnectorBroker.await(
                    () ->
                            postgres.rows("SELECT n FROM copy ORDER BY n")
                                    .equals(List.of("19.99", "1234567.0")),
                    () -> mortise("connector", "list"));
        }
    }

    private void create(String name, String plugin, String... settings) {
        List<String> words =
                new ArrayList<>(List.of("connector", "create", name, "--plugin", plugin));
        for (String setting : settings) {
            words.addAll(List.of("--set", setting));
        }
        assertThat(mortise(words.toArray(String[]::new)))
                .contains("is created")
                .doesNotContain("FAILED");
    }
}
