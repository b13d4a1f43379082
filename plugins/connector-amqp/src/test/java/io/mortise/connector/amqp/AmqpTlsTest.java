// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.RabbitServer;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

@Tag("deep")
class AmqpTlsTest {
    @TempDir private Path folder;

    private static void connect(String uri, String authority) throws Exception {
        var settings = Map.of(Endpoint.URI, uri, TrustedCertificates.SETTING.name(), authority);
        try (var harness = new SinkHarness(new AmqpSink(), "tls", settings, "t")) {
            harness.test();
        }
    }

    @Test
    void certificateHostNameAndPasswordAreChecked() throws Exception {
        String command =
                "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=rabbit"
                        + " -addext subjectAltName=DNS:localhost";
        assertThat(
                        new ProcessBuilder(command.split(" ", -1))
                                .directory(folder.toFile())
                                .start()
                                .waitFor())
                .isZero();
        String pem = Files.readString(folder.resolve("cert"));
        int port = FreePorts.next();
        try (var _ =
                new RabbitServer(
                        "listeners.ssl.1 = 127.0.0.1:" + port,
                        "ssl_options.certfile = " + folder.resolve("cert"),
                        "ssl_options.keyfile = " + folder.resolve("key"))) {
            ConnectorBroker.await(
                    () -> {
                        connect("amqps://localhost:" + port, pem);
                        return true;
                    },
                    () -> "no connection");
            assertThatThrownBy(() -> connect("amqps://localhost:" + port, ""))
                    .hasMessageContaining("certification path");
            assertThatThrownBy(() -> connect("amqps://127.0.0.1:" + port, pem))
                    .hasMessageContaining("subject alternative names");
            assertThatThrownBy(() -> connect("amqps://guest:wrong@localhost:" + port, pem))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("ACCESS_REFUSED");
        }
    }
}
