// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;

@Tag("deep")
class KafkaTlsTest {
    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        int port = FreePorts.next();
        int relayed = FreePorts.next();

        try (var tls = new TlsCheck(relayed);
                var _ = new ApacheKafka(port, configuration(port, relayed, tls.port()))) {
            tls.verify(
                    new KafkaSink(),
                    address -> Map.of("bootstrap.servers", address, "security.protocol", "SSL"),
                    Map.of(
                            "ssl.truststore.type",
                            "PEM",
                            "ssl.truststore.location",
                            tls.certificate().toString()));
        }
    }

    /** Adds a listener that advertises the port of the relay. */
    private static String configuration(int port, int relayed, int advertised) {
        return """
        listeners=PLAINTEXT://127.0.0.1:%1$d,RELAYED://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d
        advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,RELAYED://localhost:%4$d
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,RELAYED:PLAINTEXT,CONTROLLER:PLAINTEXT
        controller.quorum.voters=1@127.0.0.1:%3$d
        """
                .formatted(port, relayed, FreePorts.next(), advertised);
    }
}
