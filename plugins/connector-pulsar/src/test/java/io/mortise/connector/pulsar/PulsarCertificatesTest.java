// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Settings;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.Map;

class PulsarCertificatesTest {
    @Test
    void commentedAuthorityIsRefusedIfTlsIsUsed() throws Exception {
        try (var tls = new TlsCheck(0)) {
            Path commented = tls.commentedCertificate();
            String address = "://localhost:" + tls.port();
            assertThatThrownBy(() -> open("pulsar+ssl" + address, commented))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining(commented + " has a commented-out PEM block");
            open("pulsar+ssl" + address, tls.certificate());
            open("pulsar" + address, commented);
        }
    }

    private static void open(String url, Path trusted) throws Exception {
        var settings = Map.of("service.url", url, "tls.trust.certs", trusted.toString());
        Clients.close(Connection.open(new Settings(settings)));
    }
}
