// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.tests.rocketmq.RocketClients;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.rocketmq.grpc.RawClient;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A user with its clients for all protocols. Its password is its name and "-secret", and its
 * signing secret its name and "-signing". Bodies of requests are JSON with single quotes.
 */
public record Account(String name, String tenant) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String HOST = "127.0.0.1";

    /**
     * Sends a request as the broker's owner, and returns the response, which must have the status.
     */
    public static JsonNode asOwner(EmbeddedBroker broker, int status, String line, String body) {
        String[] words = line.split("[ ?]", 3);
        Map<String, String> query = new HashMap<>();
        for (String parameter : words.length < 3 ? new String[0] : words[2].split("&", -1)) {
            query.put(parameter.split("=", 2)[0], parameter.split("=", 2)[1]);
        }
        var request =
                new Administration.Request(
                        words[0],
                        "/api/v1" + words[1],
                        query,
                        null,
                        body.replace('\'', '"').getBytes(UTF_8));
        Administration.Response response =
                broker.administration().handle(request).toCompletableFuture().join();
        String text = new String(response.body(), UTF_8);
        assertThat(response.status()).as("%s: %s", line, text).isEqualTo(status);
        return parse(text);
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String secret() {
        return name + "-secret";
    }

    public String signingSecret() {
        return name + "-signing";
    }

    /** Stores the user with a role, which may be {@code none}. */
    Account create(EmbeddedBroker broker, String role) {
        asOwner(
                broker,
                200,
                "PUT /users/" + name + "?tenant=" + tenant,
                "{'password': '%s', 'signingSecret': '%s', 'role': %s}"
                        .formatted(
                                secret(),
                                signingSecret(),
                                role.equals("none") ? "null" : "'" + role + "'"));
        return this;
    }

    /** Sends a request to the listener {@code admin} or {@code amqp-management}. */
    public HttpResponse<String> http(
            HttpClient http, int port, String method, String path, String body)
            throws IOException, InterruptedException {
        String login = Base64.getEncoder().encodeToString((name + ":" + secret()).getBytes(UTF_8));
        var request =
                HttpRequest.newBuilder(URI.create("http://" + HOST + ":" + port + path))
                        .header("Authorization", "Basic " + login)
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the settings of a Kafka client. */
    Map<String, Object> kafka(EmbeddedBroker node, String mechanism) {
        String module =
                mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", HOST + ":" + node.port("kafka"));
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
                        .formatted(module, name, secret()));
        settings.put("enable.metrics.push", false);
        return settings;
    }

    Connection amqp(EmbeddedBroker node) throws IOException, TimeoutException {
        return amqp(node, tenant.equals("default") ? "/" : tenant);
    }

    public Connection amqp(EmbeddedBroker node, String virtualHost)
            throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost(HOST);
        factory.setPort(node.port("amqp"));
        factory.setUsername(name);
        factory.setPassword(secret());
        factory.setVirtualHost(virtualHost);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(60_000);
        return factory.newConnection(name);
    }

    RocketClients rocketMq(EmbeddedBroker node) {
        return new RocketClients(
                HOST + ":" + node.port("rocketmq"), RocketClients.signing(name, signingSecret()));
    }

    /** Returns a signed request of RocketMQ's remoting protocol. */
    public RemotingCommand signed(int code, String fields, String body) {
        RemotingCommand request = WireClient.request(code, fields, body);
        RocketClients.signing(name, signingSecret()).doBeforeRequest("", request);
        return request;
    }

    /** Returns a client of RocketMQ's gRPC service that signs its calls. */
    RawClient grpc(EmbeddedBroker node) throws GeneralSecurityException {
        String time = "20260101T000000Z";
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(signingSecret().getBytes(UTF_8), mac.getAlgorithm()));
        String authorization =
                "MQv2-HMAC-SHA1 Credential=%s, SignedHeaders=x-mq-date-time, Signature=%s"
                        .formatted(
                                name, HexFormat.of().formatHex(mac.doFinal(time.getBytes(UTF_8))));
        return new RawClient(
                node.port("rocketmq-grpc"), "x-mq-date-time", time, "authorization", authorization);
    }

    /** Connects an MQTT client with a persistent session. */
    Device mqtt(EmbeddedBroker node, String clientId) {
        return mqtt(node.port("mqtt"), clientId);
    }

    Device mqtt(int port, String clientId) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(clientId)
                        .serverHost(HOST)
                        .serverPort(port)
                        .buildBlocking();
        var device = new Device(client, client.publishes(MqttGlobalPublishFilter.ALL));
        client.connectWith()
                .cleanStart(false)
                .noSessionExpiry()
                .simpleAuth()
                .username(name)
                .password(secret().getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        return device;
    }

    /** A connected MQTT client. */
    record Device(Mqtt5BlockingClient client, Mqtt5BlockingClient.Mqtt5Publishes inbox)
            implements AutoCloseable {
        Device subscribe(String filter) {
            client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
            return this;
        }

        void publish(String topic, String payload) {
            client.publishWith()
                    .topic(topic)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(payload.getBytes(UTF_8))
                    .send();
        }

        /** Returns the payloads up to and including the given one. */
        List<String> receiveUntil(String last) throws InterruptedException {
            List<String> payloads = new ArrayList<>();
            do {
                payloads.add(
                        new String(
                                inbox.receive(60, TimeUnit.SECONDS)
                                        .orElseThrow()
                                        .getPayloadAsBytes(),
                                UTF_8));
            } while (!payloads.getLast().equals(last));
            return payloads;
        }

        boolean isConnected() {
            return client.getState().isConnected();
        }

        @Override
        public void close() {
            if (isConnected()) {
                client.disconnect();
            }
            inbox.close();
        }
    }
}
