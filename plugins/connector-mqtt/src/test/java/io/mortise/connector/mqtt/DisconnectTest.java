// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.CannedServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.FutureTask;

/** The status names the reason why a connection to the other broker ended. */
class DisconnectTest {
    private static final int MAX_POLLS = 60;
    private static final String TOO_LARGE = "a sixteenth of the heap";

    @Test
    void aSinkRefusesAConnAckOf256Megabytes() throws Exception {
        try (var server = new CannedServer(HexFormat.of().parseHex("20ffffff7f"));
                var harness =
                        new SinkHarness(
                                new MqttSink(),
                                "out",
                                Map.of("url", "tcp://" + server.address()),
                                "t");
                var run = harness.task()) {
            assertThatThrownBy(run::start)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageEndingWith(TOO_LARGE);
        }
    }

    /** The packets are a PUBLISH of 256 MB, and DISCONNECT without and with a Reason String. */
    @ParameterizedTest
    @CsvSource({
        "30ffffff7f, " + TOO_LARGE,
        "e0028e00, Session taken over (Reason Code 0x8E)",
        "e0088b061f0003627965, Server shutting down (Reason Code 0x8B): bye"
    })
    void aSourceNamesTheReason(String packet, String reason) throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var harness =
                        new SourceHarness(
                                new MqttSource(),
                                "in",
                                Map.of("url", "tcp://127.0.0.1:" + listener.getLocalPort()));
                var run = harness.task()) {
            var subscriber = new FutureTask<>(() -> acceptSubscriber(listener));
            Thread.startVirtualThread(subscriber);
            run.start();
            try (Socket client = subscriber.get()) {
                client.getOutputStream().write(HexFormat.of().parseHex(packet));
                assertThatThrownBy(
                                () -> {
                                    for (int i = 0; i < MAX_POLLS; i++) {
                                        run.poll();
                                    }
                                })
                        .isInstanceOf(RetriableException.class)
                        .hasMessageEndingWith(reason);
            }
        }
    }

    /** Answers a CONNECT and a SUBSCRIBE, each of which must be shorter than 128 bytes. */
    private static Socket acceptSubscriber(ServerSocket listener) throws IOException {
        Socket client = listener.accept();
        InputStream in = client.getInputStream();
        in.skipNBytes(1);
        in.skipNBytes(in.read());
        client.getOutputStream().write(new byte[] {0x20, 3, 0, 0, 0});
        in.skipNBytes(1);
        byte[] subscribe = in.readNBytes(in.read());
        client.getOutputStream()
                .write(new byte[] {(byte) 0x90, 4, subscribe[0], subscribe[1], 0, 1});
        return client;
    }
}
