// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.connector.Settings;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;

/** The stores that Kafka's client builds from PEM with commented-out blocks. */
class PemStoresTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.truststore.location",
                "ssl.truststore.certificates",
                "producer.ssl.truststore.location"
            })
    void commentedAuthorityIsNotTrusted(String setting) throws Exception {
        try (var old = new TlsCheck(0);
                var current = new TlsCheck(0)) {
            String withdrawn = Files.readString(old.commentedCertificate());
            assertHoldsOnly(
                    load(setting, withdrawn + Files.readString(current.certificate())), current);
            assertThatThrownBy(
                            () -> load(setting, withdrawn), "no fallback to the JDK's authorities")
                    .hasStackTraceContaining("No matching CERTIFICATE");
        }
    }

    @Test
    void commentedClientKeyIsNotUsed() throws Exception {
        try (var old = new TlsCheck(0);
                var current = new TlsCheck(0)) {
            String pem =
                    "#"
                            + Files.readString(old.key())
                            + Files.readString(old.commentedCertificate())
                            + Files.readString(current.key())
                            + Files.readString(current.certificate());
            assertHoldsOnly(load("ssl.keystore.location", pem), current);
        }
    }

    private KeyStore load(String setting, String pem) throws Exception {
        String value =
                setting.endsWith("location")
                        ? Files.writeString(folder.resolve("store.pem"), pem).toString()
                        : pem;
        var settings =
                new Settings(
                        Map.of(
                                "ssl.truststore.type",
                                "PEM",
                                "ssl.keystore.type",
                                "PEM",
                                setting,
                                value));
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(
                    new ConfigDef()
                            .withClientSslSupport()
                            .parse(Cluster.config(settings, "producer")));
            return setting.contains("truststore") ? factory.truststore() : factory.keystore();
        }
    }

    private static void assertHoldsOnly(KeyStore store, TlsCheck expected) throws Exception {
        try (var in = Files.newInputStream(expected.certificate())) {
            assertThat(store.size()).isOne();
            assertThat(store.getCertificate(store.aliases().nextElement()))
                    .isEqualTo(CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
    }
}
