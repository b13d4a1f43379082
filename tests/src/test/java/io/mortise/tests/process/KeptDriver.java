// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.spi.ToolProvider;

/**
 * A JDBC driver that was installed from the catalogue. It is a stub, because the real ones may not
 * be redistributed. Since 0.9.0.
 */
final class KeptDriver implements KeptFeature {
    private static final String ENTRY = "mariadb-driver";
    private static final String ANSWER = "the stub driver was called";
    private static final String SOURCE =
            """
            package org.mariadb.jdbc;

            import java.sql.*;
            import java.util.Properties;

            public final class Driver implements java.sql.Driver {
                public Connection connect(String url, Properties info) throws SQLException {
                    throw new SQLException("%s");
                }
                public boolean acceptsURL(String url) { return true; }
                public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) { return null; }
                public int getMajorVersion() { return 1; }
                public int getMinorVersion() { return 0; }
                public boolean jdbcCompliant() { return false; }
                public java.util.logging.Logger getParentLogger() { return null; }
            }
            """
                    .formatted(ANSWER);

    private final BrokerProcess broker;
    private final AdminClient admin;

    KeptDriver(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
    }

    /** Restarts the broker with a catalogue that lists the stub, in front of the shipped one. */
    @Override
    public void fill() throws Exception {
        Path folder = Files.createDirectories(broker.data().resolveSibling("stub"));
        byte[] jar = Files.readAllBytes(buildJar(folder));
        String sha256 = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(jar));
        Path resources = folder.resolve("resources");
        Path catalog =
                Files.createDirectories(resources.resolve("io/mortise/kernel/connector/install"));
        Files.writeString(
                catalog.resolve("catalog.json"),
                """
                {"entries": [{"name": "%s", "system": "MariaDB", "description": "A stub",
                  "plugins": ["connector-jdbc"], "types": [], "verification": "starts only",
                  "artifacts": ["stub:stub:1"], "exclusions": []}]}
                """
                        .formatted(ENTRY));
        Files.writeString(
                catalog.resolve("catalog-lock.json"),
                """
                {"entries": {"%s": {"artifacts": ["stub:stub:1"], "exclusions": [], "jars": ["stub:stub:1"]}},
                 "jars": {"stub:stub:1": {"path": "stub.jar", "sizeBytes": %d, "sha256": "%s", "licences": []}}}
                """
                        .formatted(ENTRY, jar.length, sha256));

        broker.stop();
        broker.under("env", "MORTISE_AOT=off", "MORTISE_JAVA_OPTS=-Xbootclasspath/a:" + resources);
        broker.start();
        broker.command("connector", "install", ENTRY, "--from", folder.toString());
        broker.under();
    }

    private static Path buildJar(Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("Driver.java"), SOURCE);
        String classes = folder.resolve("classes").toString();
        Path jar = folder.resolve("stub.jar");
        run("javac", "-d", classes, source.toString());
        run("jar", "--create", "--file", jar.toString(), "-C", classes, ".");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        assertThat(
                        ToolProvider.findFirst(tool)
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .as(tool)
                .isZero();
    }

    @Override
    public void check() {
        checkAgain();
    }

    @Override
    public void checkAgain() {
        Map<String, Object> sink =
                Map.of(
                        "name",
                        "stub",
                        "plugin",
                        "connector-jdbc",
                        "topics",
                        new String[] {"orders"},
                        "settings",
                        Map.of(
                                "connection.url",
                                "jdbc:mariadb://127.0.0.1:1/shop",
                                "pk.fields",
                                "id"));
        assertThat(admin.call("POST", "/connectors/test", sink).toString()).contains(ANSWER);
    }
}
