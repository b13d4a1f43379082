// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.drivers.DriverCertificates;
import io.mortise.drivers.Drivers;
import io.mortise.spi.RefusedException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

class JdbcCertificatesTest {
    @ParameterizedTest
    @CsvSource({
        "postgresql, sslmode=verify-full&sslrootcert=",
        "postgresql, ssl=true&sslrootcert=",
        "postgresql, ssl&sslrootcert=",
        "postgresql, sslmode=VERIFY-CA&sslrootcert=%2F.",
        "postgresql, sslcert=",
        "postgresql, sslfactoryarg=file:",
        "mariadb, sslMode=verify-full&serverSslCert=",
        "mariadb, sslMode=verify-full&serversslcert="
    })
    void commentedCertificateIsRefused(String driver, String parameters) throws Exception {
        try (var tls = new TlsCheck(0)) {
            Path commented = tls.commentedCertificate();
            String url = "jdbc:%s://localhost:%d/x?%s".formatted(driver, tls.port(), parameters);
            var drivers = new Drivers(Path.of("none"));
            assertThatThrownBy(() -> Database.open(drivers, url + commented, "u", "").close())
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining(commented + " has a commented-out PEM block");
            DriverCertificates.checkUrl(url + tls.certificate());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sslmode=require&sslrootcert=",
                "sslmode=disable&sslcert=",
                "sslcert=/missing",
                "sslcert=%",
                "sslcert=%00"
            })
    void unusedOrUnreadableFileIsLeftToTheDriver(String parameters) throws Exception {
        try (var tls = new TlsCheck(0)) {
            String url = "jdbc:postgresql:x?" + parameters + tls.commentedCertificate();
            assertThatCode(() -> DriverCertificates.checkUrl(url)).doesNotThrowAnyException();
        }
    }
}
