// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.CannedServer;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.drivers.Drivers;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** TLS with the documented URLs, and the lengths that the drivers accept. */
@Tag("system")
class ConnectionTest {
    private static void connect(String url, String user) throws Exception {
        var sink = new JdbcSinkConnector(new Drivers(Path.of("none")));
        try (var harness =
                new SinkHarness(
                        sink,
                        "c",
                        Map.of(
                                "connection.url",
                                url,
                                "connection.user",
                                user,
                                "insert.mode",
                                "insert"),
                        "t")) {
            harness.test();
        }
    }

    private static void verifyTls(String url, String trust, String user) throws Exception {
        String byName = url.replace("127.0.0.1", "localhost");
        connect(byName + trust, user);
        assertThatThrownBy(() -> connect(byName, user), "untrusted")
                .hasMessageContaining("cannot connect");
        assertThatThrownBy(() -> connect(url + trust, user), "wrong host")
                .hasMessageContaining("cannot connect");
    }

    @Test
    @Tag("deep")
    void tlsToPostgreSql() throws Exception {
        try (var server = new PostgresServer();
                var tls = new TlsCheck(0)) {
            Path data = Path.of(server.rows("SHOW data_directory").getFirst());
            Files.setOwner(
                    Files.copy(tls.certificate(), data.resolve("server.crt")),
                    Files.getOwner(data));
            Files.setOwner(Files.copy(tls.key(), data.resolve("server.key")), Files.getOwner(data));
            server.execute("ALTER SYSTEM SET ssl = on");
            server.stop();
            server.start();
            verifyTls(
                    server.url() + "?sslmode=verify-full",
                    "&sslrootcert=" + tls.certificate(),
                    server.user());
        }
    }

    @Test
    @Tag("deep")
    void tlsToMariaDb() throws Exception {
        try (var server = MySqlServer.mariadb();
                var tls = new TlsCheck(0)) {
            server.requireTls(tls.certificate(), tls.key());
            verifyTls(
                    server.url("mysql") + "?sslMode=verify-full",
                    "&serverSslCert=" + tls.certificate(),
                    "root");
        }
    }

    @Test
    @Tag("deep")
    void tlsToMySql() throws Exception {
        try (var server = MySqlServer.mysql();
                var tls = new TlsCheck(0)) {
            server.requireTls(tls.certificate(), tls.key());
            verifyTls(
                    server.url("mysql") + "?sslMode=VERIFY_IDENTITY",
                    "&trustCertificateKeyStorePassword=test&trustCertificateKeyStoreUrl=file:"
                            + tls.key().resolveSibling("store"),
                    "root");
        }
    }

    @ParameterizedTest
    @CsvSource({"mysql,not in MySQL's protocol", "mariadb,maxAllowedPacket"})
    void aGreetingOfSixteenMegabytesIsRefused(String driver, String reason) throws Exception {
        try (var server = new CannedServer(new byte[] {-1, -1, -1, 0})) {
            assertThatThrownBy(
                            () ->
                                    connect(
                                            "jdbc:"
                                                    + driver
                                                    + "://"
                                                    + server.address()
                                                    + "/x?socketTimeout=3000&connectTimeout=3000",
                                            "u"))
                    .hasMessageContaining(reason);
        }
    }

    @Test
    void postgreSqlsDriverRefusesARowOfTwoGigabytes() throws Exception {
        String login = "R\0\0\0\10\0\0\0\0" + "S\0\0\0\26server_version\0" + "15\0" + "Z\0\0\0\5I";
        String row = "D\177\377\377\360\0\1\177\377\377\346";
        try (var server = new CannedServer((login + row).getBytes(StandardCharsets.ISO_8859_1))) {
            assertThatThrownBy(
                            () ->
                                    connect(
                                            "jdbc:postgresql://"
                                                    + server.address()
                                                    + "/x?sslmode=disable",
                                            "u"))
                    .hasMessageContaining("maxResultBuffer");
        }
    }
}
