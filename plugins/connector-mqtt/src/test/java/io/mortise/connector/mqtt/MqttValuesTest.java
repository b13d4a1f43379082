// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Unusual values and TLS with a real mosquitto. */
@Tag("system")
class MqttValuesTest {
    @AutoClose private final Mosquitto server = new Mosquitto();

    MqttValuesTest() throws Exception {}

    @Test
    void awkwardValuesArriveExactly() throws Exception {
        List<byte[]> bodies = AwkwardValues.bodies(3 << 20);
        try (var sink =
                        new SinkHarness(
                                new MqttSink(),
                                "values-out",
                                Map.of("url", server.url()),
                                "values");
                var source =
                        new SourceHarness(
                                new MqttSource(), "values-in", Map.of("url", server.url()))) {
            AwkwardValues.assertRoundTrip(
                    sink,
                    source,
                    "values",
                    bodies,
                    new Header("text", AwkwardValues.TEXT.getBytes(UTF_8)),
                    new Header("empty", new byte[0]),
                    new Header("twice", new byte[] {65}),
                    new Header("twice", new byte[] {66}),
                    new Header("correlation-id", new byte[] {-1, 0}));
        }
    }

    @Test
    void unsupportedHeadersAreRejectedOrDropped() throws Exception {
        AwkwardValues.assertUnsupported(
                new MqttSink(),
                Map.of("url", server.url()),
                new Header("binary", new byte[] {-1, 0}));
    }

    @Test
    void tlsVerifiesTheCertificateAndTheHostName() throws Exception {
        try (var tls = new TlsCheck(server.port())) {
            tls.verify(new MqttSink(), address -> Map.of("url", "ssl://" + address));
        }
    }
}
