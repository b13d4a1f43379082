// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.listener.Programs;
import io.mortise.tests.process.KafkaRead;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Clients that know only a passive node, in a cluster with TLS between its nodes. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class ConnectionRelayTest {
    private Path folder;
    private EmbeddedCluster cluster;

    @RegisterExtension final SharedFixture fixture = new SharedFixture(this::start, this::stop);

    private void start(Path temporary) throws Exception {
        folder = temporary;
        var certificates = new Certificates(folder);
        certificates.issue("server", Certificates.EC, 2);
        certificates.issue("device", Certificates.EC, 2);
        List<Integer> fronts = List.of(FreePorts.next(), FreePorts.next());
        String config =
                """
                listeners:
                  devices:
                    protocol: mqtt
                    tls: {certificate: @server.crt, key: @server.key, clients: @ca.crt, requireClientCertificate: true}
                  proxied: {protocol: mqtt, proxyProtocol: {from: [127.0.0.0/8]}}
                  ws: {protocol: mqtt, websocket: true}
                  kafka-via-0: {protocol: kafka, advertised: '127.0.0.1:%d'}
                  kafka-via-1: {protocol: kafka, advertised: '127.0.0.1:%d'}
                """
                        .formatted(fronts.get(0), fronts.get(1))
                        .replace("@", folder + "/");
        cluster =
                new EmbeddedCluster(
                                folder,
                                config,
                                (id, builder) -> {
                                    if (id < fronts.size()) {
                                        builder.port("kafka-via-" + id, fronts.get(id));
                                    }
                                })
                        .withKey()
                        .start();
    }

    private void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private int port(int node, String listener) {
        Await.until(
                "the listener " + listener,
                () ->
                        cluster.node(node).endpoints().stream()
                                .anyMatch(it -> it.listener().equals(listener)));
        return cluster.node(node).port(listener);
    }

    private int passivePort(String listener) {
        return port(cluster.passive(), listener);
    }

    private static Mqtt5ClientBuilder mqtt(String id, int port) {
        return Mqtt5Client.builder().identifier(id).serverHost("127.0.0.1").serverPort(port);
    }

    /** Sends an MQTT 3.1.1 CONNECT with a client id of four characters and a persistent session. */
    private static void sendConnect(Socket socket, String id) throws IOException {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(("\020\020\0\4MQTT\4\0\0\0\0\4" + id).getBytes(UTF_8));
    }

    private static void expectConnack(Socket socket) throws IOException {
        assertThat(socket.getInputStream().readNBytes(4))
                .hasSize(4)
                .startsWith(0x20, 2)
                .endsWith(0);
    }

    @Test
    void everyProtocolIsServed() throws Exception {
        cluster.createTopic("all", Map.of());
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(passivePort("amqp"));
        try (var connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.topic", "all", null, "amqp".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(60_000);
        }
        Mqtt5BlockingClient browser =
                mqtt("browser", passivePort("ws")).webSocketWithDefaultConfig().buildBlocking();
        browser.connect();
        browser.publishWith()
                .topic("all")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("ws".getBytes(UTF_8))
                .send();
        browser.disconnect();
        Programs.run(
                folder, "mosquitto_pub -t all -q 1 -m mqtt -h 127.0.0.1 -p " + passivePort("mqtt"));

        assertThat(
                        Programs.run(
                                        folder,
                                        "kcat -C -t all -e -q -b 127.0.0.1:" + passivePort("kafka"))
                                .lines())
                .containsExactly("amqp", "ws", "mqtt");
    }

    @Test
    void kafkaWorksWhenAllNodesAdvertiseOnePassiveNode() throws Exception {
        int front = cluster.awaitActive() == 0 ? 1 : 0;
        String bootstrap = "127.0.0.1:" + port(front, "kafka-via-" + front);
        cluster.createTopic("fronted", Map.of());
        List<String> values =
                IntStream.range(0, 200).mapToObj(it -> it + "x".repeat(50_000)).toList();
        Files.write(folder.resolve("values"), values);

        Programs.run(
                folder,
                "kcat -P -t fronted -X enable.idempotence=true -b " + bootstrap + " -l values");

        assertThat(
                        KafkaRead.all(bootstrap, "fronted").stream()
                                .map(it -> it.value())
                                .toList()
                                .equals(values))
                .isTrue();
    }

    @Test
    void theActiveNodeSeesTheClientsAddress() throws Exception {
        byte[] header = "PROXY TCP4 198.51.100.7 127.0.0.1 4711 1883\r\n".getBytes(UTF_8);
        try (var refused = new Socket(InetAddress.getLoopbackAddress(), passivePort("proxied"))) {
            refused.getOutputStream().write(header);
            sendConnect(refused, "afar");
            assertThat(refused.getInputStream().readNBytes(4))
                    .as("the CONNACK of an open broker")
                    .hasSize(4)
                    .startsWith(0x20, 2)
                    .endsWith(5);
        }
        cluster.command(cluster.awaitActive(), "acl add --user ANONYMOUS --resource all *");
        try (var direct =
                        new Socket(
                                InetAddress.getLoopbackAddress(),
                                passivePort("mqtt"),
                                InetAddress.ofLiteral("127.0.0.9"),
                                0);
                var proxied =
                        new Socket(InetAddress.getLoopbackAddress(), passivePort("proxied"))) {
            sendConnect(direct, "near");
            proxied.getOutputStream().write(header);
            sendConnect(proxied, "afar");
            expectConnack(direct);
            expectConnack(proxied);

            assertThat(cluster.command(cluster.awaitActive(), "client list"))
                    .contains("127.0.0.9:" + direct.getLocalPort(), "198.51.100.7:4711");
        }
    }

    @Test
    void theActiveNodeGetsTheCertificateThatItsListenerRequires() throws Exception {
        cluster.createTopic("signed", Map.of());
        String publish =
                "mosquitto_pub -t signed -q 1 -h 127.0.0.1 --cafile ca.crt -p "
                        + passivePort("devices");

        Programs.run(folder, publish + " -m with --cert device.crt --key device.key");

        assertThatThrownBy(() -> Programs.run(folder, publish + " -m without"))
                .isInstanceOf(AssertionError.class);
        assertThat(cluster.read("signed")).containsExactly("0=with");
    }

    @Test
    void aClientThatDoesNotReadLeavesItsMessagesInTheLog() throws Exception {
        int count = 600;
        String value = "x".repeat(100_000);
        cluster.createTopic("bulk", Map.of());
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), passivePort("mqtt"))) {
            sendConnect(socket, "slow");
            expectConnack(socket);
            socket.getOutputStream()
                    .write(new byte[] {(byte) 0x82, 9, 0, 1, 0, 4, 'b', 'u', 'l', 'k', 1});
            assertThat(socket.getInputStream().readNBytes(5)).endsWith(1);

            cluster.produce("bulk", Collections.nCopies(count, value));

            // A count of waiting messages stops after 4 MB, and the sockets hold far less than all.
            assertThat(cluster.command(cluster.awaitActive(), "session describe slow"))
                    .contains("at least");
            // Each PUBLISH has a header of 4 bytes, the topic and an identifier.
            socket.getInputStream().skipNBytes((long) count * (4 + 6 + 2 + value.length()));
        }
    }

    @Test
    void connectionsEndWithTheActiveNodeAndNewOnesWaitForTheNext() throws Exception {
        cluster.awaitInSync();
        int before = cluster.awaitActive();
        int port = passivePort("mqtt");
        try (var earlier = new Socket(InetAddress.getLoopbackAddress(), port)) {
            sendConnect(earlier, "kept");
            expectConnack(earlier);

            cluster.stop(before);

            assertThat(earlier.getInputStream().read()).isEqualTo(-1);
        }
        // The port stays open, whether its node is elected or not.
        Await.until("a session on the next node", () -> resumesSession(port));
        cluster.start(before);
        int returned = port(before, "mqtt");
        Await.until(
                "the session through the node that has returned", () -> resumesSession(returned));
    }

    private static boolean resumesSession(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            sendConnect(socket, "kept");
            return Arrays.equals(socket.getInputStream().readNBytes(4), new byte[] {0x20, 2, 1, 0});
        } catch (ConnectException closed) {
            throw new AssertionError("the port was closed", closed);
        } catch (IOException waitedTooLong) {
            return false;
        }
    }
}
