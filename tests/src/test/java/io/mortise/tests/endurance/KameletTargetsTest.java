// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tests that the EventBridge Kamelet waits for a missing bus, and that the Trino Kamelet uses TLS.
 */
@Tag("deep")
@Tag("no-rerun")
class KameletTargetsTest {
    private static final String HOST = "connector-kafka-connect";
    private static final int TLS_HANDSHAKE = 0x16;

    @Test
    void missingBusLosesNothingAndTrinoUsesTls(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        LoopbackNamespace.run(Isolated.class, directory);
    }

    /** The part that runs in the namespace. */
    static final class Isolated {
        private Isolated() {}

        static void main(String[] arguments) throws Exception {
            LoopbackNamespace.assertInside();
            Path directory = Path.of(arguments[0]);
            Route events = route("events_sink");
            Route trino = route("trino_sink");
            try (var broker = new PackagedBroker(directory, List.of(events, trino));
                    var moto = new MotoSystem(directory)) {
                broker.install(HOST);
                assertWaitsForItsBus(new Pipeline(broker, events, "1", moto, moto.port()), moto);
                assertThat(firstByte(broker, trino, true)).isEqualTo(TLS_HANDSHAKE);
                assertThat(firstByte(broker, trino, false)).as("the start of POST").isEqualTo('P');
            }
        }

        private static Route route(String name) throws Exception {
            return Route.compared().stream()
                    .filter(it -> it.name().equals(name))
                    .findFirst()
                    .orElseThrow();
        }

        private static void assertWaitsForItsBus(Pipeline sink, MotoSystem moto) throws Exception {
            Instant deadline = CrashRun.deadline();
            sink.feed(2);
            sink.awaitDelivery(deadline);

            moto.deleteBus(sink.name());
            sink.feed(2);
            while (!sink.status()
                    .path("lastError")
                    .asText()
                    .contains("cannot find the event bus")) {
                sink.pause(deadline, "does not report the missing bus", 100);
            }
            assertThat(sink.status().path("written").asInt()).isEqualTo(2);
            assertThat(sink.status().path("rejected").asInt()).isZero();

            // A bus without its rule would drop the events.
            sink.request("pause");
            moto.prepareSink(sink.name());
            sink.request("resume");
            sink.awaitDelivery(deadline);
        }

        /** Returns the first byte that a new sink sends to its server. */
        private static int firstByte(PackagedBroker broker, Route trino, boolean tls)
                throws Exception {
            try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                server.setSoTimeout(120_000);
                String name = "trino_" + tls;
                Map<String, String> settings = new HashMap<>(trino.settings());
                settings.put("serverPort", Integer.toString(server.getLocalPort()));
                settings.put("tls", Boolean.toString(tls));
                broker.request("POST", "/topics", Map.of("name", name, "partitions", 1));
                broker.produce(name, List.of("{\"id\": 1, \"price\": 1, \"text\": \"a\"}"));
                broker.request(
                        "POST",
                        "/connectors",
                        Map.of(
                                "name",
                                name,
                                "plugin",
                                HOST,
                                "topics",
                                List.of(name),
                                "settings",
                                settings));
                try (Socket client = server.accept()) {
                    return client.getInputStream().read();
                }
            }
        }
    }
}
