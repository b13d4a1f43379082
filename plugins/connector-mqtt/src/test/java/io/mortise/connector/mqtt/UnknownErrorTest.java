// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A broker that refuses each payload that ends with a hyphen, with an Implementation specific
 * error.
 */
@Tag("system")
class UnknownErrorTest {
    private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final Set<Character> accepted = ConcurrentHashMap.newKeySet();

    UnknownErrorTest() throws IOException {
        Thread.ofVirtual().start(this::acceptClients);
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void messageIsRejectedWhileOthersAreAccepted() throws Exception {
        try (var harness = harness("all", "a-bc");
                var run = harness.task()) {
            run.finish();
            assertThat(run.rejected()).map(it -> it.source().offset()).containsExactly(1L);
            assertThat(run.rejected().getFirst().why()).contains("other records are accepted");
            assertThat(accepted).containsExactlyInAnyOrder('a', 'b', 'c');
        }
    }

    @Test
    void withoutToleranceTheSinkStopsAtTheMessage() throws Exception {
        try (var harness = harness("none", "a-");
                var run = harness.task()) {
            assertThatThrownBy(run::finish)
                    .isInstanceOfSatisfying(
                            RejectedRecordException.class,
                            it -> assertThat(it.rejected().source().offset()).isOne());
        }
    }

    @Test
    void errorOfAllMessagesRejectsNone() throws Exception {
        try (var harness = harness("all", "---");
                var run = harness.task()) {
            for (int attempt = 0; attempt < 5; attempt++) {
                run.start();
                assertThatThrownBy(() -> run.put(3)).isInstanceOf(RetriableException.class);
                run.stop();
            }
            assertThat(run.rejected()).isEmpty();
        }
    }

    private SinkHarness harness(String tolerance, String payloads) {
        var settings =
                Map.of(
                        "url",
                        "tcp://127.0.0.1:" + listener.getLocalPort(),
                        "errors.tolerance",
                        tolerance);
        var harness = new SinkHarness(new MqttSink(), "out", settings, "t");
        for (int i = 0; i < payloads.length(); i++) {
            harness.append(0, i, null, payloads.substring(i, i + 1).getBytes(US_ASCII));
        }
        return harness;
    }

    private void acceptClients() {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                serve(client);
            } catch (IOException closed) {
                // The sink has disconnected, or the test has ended.
            }
        }
    }

    /** All packets of the test are shorter than 128 bytes. */
    private void serve(Socket client) throws IOException {
        InputStream in = client.getInputStream();
        for (int header = in.read(); header >= 0 && header >> 4 != 14; header = in.read()) {
            byte[] body = in.readNBytes(in.read());
            if (header >> 4 == 1) {
                client.getOutputStream().write(new byte[] {0x20, 3, 0, 0, 0});
            } else if (header >> 4 == 3) {
                char payload = (char) body[body.length - 1];
                if (payload != '-') {
                    accepted.add(payload);
                }
                int id = 2 + body[1];
                byte reason = (byte) (payload == '-' ? 0x83 : 0);
                client.getOutputStream()
                        .write(new byte[] {0x40, 4, body[id], body[id + 1], reason, 0});
            }
        }
    }
}
