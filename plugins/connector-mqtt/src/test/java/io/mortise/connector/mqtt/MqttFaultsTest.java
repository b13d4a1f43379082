// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** What one side of a bridge declines is not lost on the other. */
@Tag("system")
@Tag("no-rerun")
class MqttFaultsTest {
    @TempDir private Path folder;

    /** Nobody subscribes, so the others are acknowledged with 0x10, which is no failure. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void refusedMessagesAreRejectedAndOthersGoOn(int inFlight) throws Exception {
        Path rights = Files.writeString(folder.resolve("acl"), "topic readwrite t/open/#\n");
        try (var server =
                        new Mosquitto(
                                "acl_file " + rights,
                                "max_packet_size 500",
                                "max_inflight_messages " + inFlight);
                var harness =
                        new SinkHarness(
                                new MqttSink(),
                                "out",
                                Map.of("url", server.url(), "errors.tolerance", "all"),
                                "t");
                var run = harness.task()) {
            harness.append(0, 0, "open/a", new byte[1]);
            harness.append(0, 1, "open/\n", new byte[1]);
            harness.append(0, 2, "open/b", new byte[500]);
            harness.append(0, 3, "closed", new byte[1]);
            harness.append(0, 4, "open/c", new byte[1]);
            run.finish();
            assertThat(run.rejected())
                    .extracting(it -> it.source().offset())
                    .containsExactly(1L, 2L, 3L);
        }
    }

    @Test
    void onlyWhatIsCommittedIsAcknowledged() throws Exception {
        try (var server = new Mosquitto();
                var harness =
                        new SourceHarness(new MqttSource(), "in", Map.of("url", server.url()));
                var run = harness.task()) {
            run.start();
            server.publish(List.of("t", "t", "t"), List.of("a", "b", "c"));
            List<SourceRecord> polled = new ArrayList<>();
            ConnectorBroker.await(() -> polled.addAll(run.poll()), () -> "nothing comes");
            run.committed(polled.subList(0, 1));
            server.publish(List.of("t"), List.of("d"));
            run.stop();

            run.bring(records -> records.stream().anyMatch(it -> it.value()[0] == 'd'));
            assertThat(harness.records())
                    .extracting(it -> new String(it.value(), UTF_8))
                    .contains("b", "c");
        }
    }

    @Test
    void propertiesComeBackAndBinaryHeadersAreLeftOut() {
        byte[] text = "a/b".getBytes(UTF_8);
        byte[] binary = {0, 0, 0, 1};
        MqttProperties properties =
                PropertyMapping.properties(
                        List.of(
                                new Header("content-type", text),
                                new Header("reply-to", text),
                                new Header("correlation-id", binary),
                                new Header("count", binary),
                                new Header("user.reply-to", text)),
                        UnsupportedHeaders.DROP);

        assertThat(properties.getUserProperties())
                .extracting(UserProperty::getKey)
                .containsExactly("reply-to");
        assertThat(PropertyMapping.headers(properties))
                .extracting(Header::name)
                .containsExactly("content-type", "reply-to", "correlation-id", "user.reply-to");
    }

    @Test
    void largeMessagesWaitAtTheOtherBroker() throws Exception {
        try (var server = new Mosquitto();
                var harness =
                        new SourceHarness(new MqttSource(), "in", Map.of("url", server.url()));
                var run = harness.task()) {
            run.start();
            server.publish(
                    Collections.nCopies(6, "t"), Collections.nCopies(6, "x".repeat(3 << 20)));
            ConnectorBroker.await(
                    () -> {
                        List<SourceRecord> polled = run.poll();
                        assertThat(polled.size()).isLessThanOrEqualTo(2);
                        run.commit(polled);
                        return harness.records().size() == 6;
                    },
                    () -> "messages are missing");
        }
    }

    @Test
    void aQuotaKeepsWhatWasAcknowledged() throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var harness =
                        new SinkHarness(
                                new MqttSink(),
                                "out",
                                Map.of("url", "tcp://127.0.0.1:" + listener.getLocalPort()),
                                "t");
                var run = harness.task()) {
            Thread.ofVirtual().start(() -> acceptTwoMessages(listener));
            for (int i = 0; i < 4; i++) {
                harness.append(0, i, null, new byte[1]);
            }
            run.start();
            assertThatThrownBy(() -> run.put(4))
                    .isInstanceOfSatisfying(
                            PartialWriteException.class,
                            it -> assertThat(it.firstUnwritten().offset()).isEqualTo(2));
        }
    }

    /** Acts as a broker that answers from the third PUBLISH on with Quota exceeded. */
    private static void acceptTwoMessages(ServerSocket listener) {
        try (Socket client = listener.accept()) {
            InputStream in = client.getInputStream();
            int published = 0;
            for (int header = in.read(); header >= 0; header = in.read()) {
                byte[] body = in.readNBytes(in.read());
                if (header >> 4 == 1) {
                    client.getOutputStream().write(new byte[] {0x20, 3, 0, 0, 0});
                } else if (header >> 4 == 3) {
                    int id = 2 + body[1];
                    byte reason = (byte) (++published > 2 ? 0x97 : 0);
                    client.getOutputStream()
                            .write(new byte[] {0x40, 4, body[id], body[id + 1], reason, 0});
                }
            }
        } catch (IOException closed) {
            // The sink has disconnected.
        }
    }

    /** The harness gives a task its plain name, as the broker does for a connector of 0.4.0. */
    @Test
    void aConnectorOfAnEarlierReleaseResumesItsSession() throws Exception {
        try (var server = new Mosquitto()) {
            Mqtt5BlockingClient earlier =
                    Mqtt5Client.builder()
                            .identifier("mortise-in-0")
                            .serverHost("127.0.0.1")
                            .serverPort(server.port())
                            .buildBlocking();
            earlier.connectWith().noSessionExpiry().send();
            earlier.subscribeWith().topicFilter("#").qos(MqttQos.AT_LEAST_ONCE).send();
            earlier.disconnect();
            server.publish(List.of("t"), List.of("during the upgrade"));
            try (var harness =
                            new SourceHarness(new MqttSource(), "in", Map.of("url", server.url()));
                    var run = harness.task()) {
                run.bring(records -> !records.isEmpty());
                assertThat(harness.records().getFirst().value())
                        .asString(UTF_8)
                        .isEqualTo("during the upgrade");
            }
        }
    }
}
