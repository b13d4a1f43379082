// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.TlsCheck;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;

/** Change capture reaches servers that require TLS, with the settings that the manual lists. */
@Tag("deep")
class SqlTlsTest {
    private static final String PASSWORD = "changeit";

    @TempDir private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void verifiesTheCertificateAndTheHostName(Store store) throws Exception {
        try (var tls = new TlsCheck(0);
                var other = new TlsCheck(0);
                var pipelines = new Pipelines()) {
            pipelines.execute(
                    store,
                    "CREATE TABLE trusted (id int PRIMARY KEY)",
                    "INSERT INTO trusted VALUES (1)");
            pipelines.requireTls(store, tls);

            String topic = pipelines.capture(store, "trusted", settings(store, "localhost", tls));
            pipelines.broker.read(topic, 1);
            pipelines.execute(store, "INSERT INTO trusted VALUES (2)");
            assertThat(pipelines.broker.read(topic, 2).getLast().value()).isEqualTo("{\"id\":2}");

            pipelines.capture(store, "untrusted", settings(store, "localhost", other));
            assertThat(awaitError(pipelines, "untrusted")).contains("certificate is not trusted");

            pipelines.capture(store, "misnamed", settings(store, "127.0.0.1", tls));
            assertThat(awaitError(pipelines, "misnamed")).contains("database.hostname");
        }
    }

    private static String awaitError(Pipelines pipelines, String connector) throws Exception {
        ConnectorBroker.await(
                () -> !pipelines.broker.status(connector).path("lastError").asText("").isEmpty(),
                () -> connector + " shows no error");
        return pipelines.broker.status(connector).path("lastError").asText();
    }

    private String[] settings(Store store, String host, TlsCheck trusted) throws Exception {
        if (store == Store.POSTGRESQL) {
            return new String[] {
                "database.hostname=" + host,
                "database.sslmode=verify-full",
                "database.sslrootcert=" + trusted.certificate()
            };
        }
        return new String[] {
            "database.hostname=" + host,
            "database.ssl.mode=" + (store == Store.MYSQL ? "verify_identity" : "verify-full"),
            "database.ssl.truststore=" + trustStore(trusted.certificate()),
            "database.ssl.truststore.password=" + PASSWORD
        };
    }

    /** Writes a PKCS12 file with only the certificate, as {@code keytool -importcert} does. */
    private Path trustStore(Path certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        Path file = Files.createTempFile(folder, "trust", ".p12");
        try (InputStream in = Files.newInputStream(certificate);
                OutputStream out = Files.newOutputStream(file)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, PASSWORD.toCharArray());
        }
        return file;
    }
}
