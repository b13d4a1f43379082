// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.mongodb.sink.MongoSink;
import io.mortise.connector.testing.CannedServer;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** TLS, and the lengths that the driver accepts. */
@Tag("system")
class MongoConnectionTest {
    private static Map<String, String> settings(String address, boolean tls) {
        return Map.of(
                "connection.uri",
                "mongodb://" + address + "/?serverSelectionTimeoutMS=2000&tls=" + tls,
                "database",
                "shop");
    }

    @Test
    @Tag("deep")
    void verifiesTheCertificateAndTheHostName() throws Exception {
        try (var server = new MongoServer(false);
                var tls = new TlsCheck(server.port());
                var other = new TlsCheck(server.port(), "other.invalid")) {
            connect(tls, tls);
            assertThatThrownBy(() -> connect(tls, other)).hasStackTraceContaining("PKIX");
            assertThatThrownBy(() -> connect(other, other))
                    .hasStackTraceContaining("No subject alternative");
        }
    }

    private static void connect(TlsCheck server, TlsCheck trusted) throws Exception {
        var settings = new HashMap<>(settings("localhost:" + server.port(), true));
        settings.put("connection.ca.certificate", Files.readString(trusted.certificate()));
        try (var harness = new SinkHarness(new MongoSink(), "c", settings, "t")) {
            harness.test();
        }
    }

    @Test
    void refusesAReplyOfTwoGigabytes() throws Exception {
        byte[] header = HexFormat.of().parseHex("f0ffff7f000000000000000001000000");
        try (var server = new CannedServer(header);
                var harness =
                        new SinkHarness(
                                new MongoSink(), "c", settings(server.address(), false), "t")) {
            assertThatThrownBy(harness::test).hasStackTraceContaining("maximum message length");
        }
    }
}
