// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.kernel.broker.EmbeddedBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/** A sink in the data of 0.5.0 keeps accepting keys that contradict a field. */
@Tag("system")
class MigratedSinkTest {
    private static final String PLUGIN = "connector-jdbc";

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"upgraded", "restored"})
    void onlySinksOfTheOlderDataAreMigrated(String name) throws Exception {
        TestDatabase postgres = TestDatabase.of(Kind.POSTGRESQL);
        postgres.execute("CREATE TABLE " + name + " (device text PRIMARY KEY)");
        String connection =
                "{\"connection.url\": \"%s\", \"connection.user\": \"shop\", "
                        .formatted(postgres.url());
        String sink = connection + "\"pk.fields\": \"device\"}";
        Path data = folder.resolve("upgraded");
        Path backup = folder.resolve("backup");
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.topic(name, 1);
            broker.connector(name, PLUGIN, name, sink);
            broker.request("POST", "/backups", "{\"file\": \"" + backup + "\"}");
        }
        if (name.equals("restored")) {
            data = folder.resolve(name);
            setFirstFormatVersion(backup);
            EmbeddedBroker.builder(data).plugins("storage-segment").restore(backup);
        } else {
            Path properties = data.resolve("meta.properties");
            Files.writeString(
                    properties,
                    Files.readString(properties).replaceFirst("version=\\d+", "version=1"));
        }

        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.publish(name + "/hall/temp", "{\"device\": \"hall\"}");
            ConnectorBroker.await(
                    () -> postgres.rows("SELECT * FROM " + name).equals(List.of("hall/temp")),
                    () -> "the sink has not stored the key");
            broker.connector(name + "_new", PLUGIN, name, sink);
        }
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            assertThat(
                            broker.request("GET", "/connectors/" + name, null)
                                    .at("/settings/key.conflicts")
                                    .asText())
                    .isEqualTo("warn");
            assertThat(broker.awaitState(name + "_new", "FAILED").toString())
                    .contains("differ in column 'device'");
        }
    }

    /** Rewrites the header: magic 8, version 4, checksum 4. */
    private static void setFirstFormatVersion(Path backup) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(backup)).putInt(8, 1);
        var checksum = new CRC32C();
        checksum.update(bytes.array(), 0, 12);
        Files.write(backup, bytes.putInt(12, (int) checksum.getValue()).array());
    }
}
