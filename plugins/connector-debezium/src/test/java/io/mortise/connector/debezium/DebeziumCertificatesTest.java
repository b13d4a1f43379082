// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.source.DebeziumConnector;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Map;

class DebeziumCertificatesTest {
    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, database.sslmode, database.sslrootcert, database.dbname",
        "MARIADB, database.ssl.mode, driver.serverSslCert, database.server.id"
    })
    void commentedAuthorityIsRefused(
            Database database, String mode, String authority, String required) throws Exception {
        try (var tls = new TlsCheck(0)) {
            Path commented = tls.commentedCertificate();
            var settings =
                    Map.of(
                            "database.hostname",
                            "localhost",
                            "database.port",
                            Integer.toString(tls.port()),
                            "database.user",
                            "u",
                            required,
                            "1",
                            mode,
                            "verify-full",
                            authority,
                            commented.toString());
            var connector = new DebeziumConnector(database, new Drivers(Path.of("none")));
            try (var harness = new SourceHarness(connector, "c", settings);
                    var run = harness.task()) {
                assertThatThrownBy(harness::test)
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining(commented + " has a commented-out PEM block");
                assertThatThrownBy(run::start)
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining(commented + " has a commented-out PEM block");
            }
        }
    }
}
