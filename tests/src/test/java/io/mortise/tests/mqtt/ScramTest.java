// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.hivemq.client.mqtt.datatypes.MqttUtf8String;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientConfig;
import com.hivemq.client.mqtt.mqtt5.auth.Mqtt5EnhancedAuthMechanism;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5Auth;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5AuthBuilder;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5EnhancedAuthBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5Disconnect;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.protocol.mqtt.codec.Auth;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.Packet;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;

import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/**
 * Enhanced authentication (MQTT 5.0, 4.12), with HiveMQ's client and Kafka's implementation of
 * SCRAM.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScramTest {
    private static final String SHA_256 = "SCRAM-SHA-256";
    private static final String FIRST_MESSAGE = "n,,n=alice,r=nonce";
    private static final String USERS =
            """
            users:
              - name: alice
                password: wonderland
              - name: bob
                password: builder
            rules:
              - principal: User:alice
                pattern: alice
            """;

    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(QuickPasswords.CONFIG)
                                .plugins("protocol-mqtt", "storage-segment", "auth-builtin")
                                .users(UsersFile.read("users.yaml", USERS)));
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {SHA_256, "SCRAM-SHA-512"})
    void clientAuthenticatesAndReauthenticates(String method) {
        Mqtt5BlockingClient client = connect(new Scram(method, "alice", "wonderland"));
        Clients.publish(client, "alice/a", 1, "before");
        client.reauth();
        Clients.publish(client, "alice/a", 1, "after");
        assertThatThrownBy(() -> Clients.publish(client, "bob/a", 1, "denied"))
                .isInstanceOf(Mqtt5PubAckException.class);
        client.disconnect();
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "nobody"})
    void wrongCredentialsAreRefused(String user) {
        assertThatThrownBy(() -> connect(new Scram(SHA_256, user, "guess")))
                .isInstanceOfSatisfying(
                        Mqtt5ConnAckException.class,
                        e ->
                                assertThat(e.getMqttMessage().getReasonCode())
                                        .isEqualTo(
                                                Mqtt5ConnAckReasonCode.BAD_USER_NAME_OR_PASSWORD));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "bob"})
    void reauthenticationWithTheCredentialsOfAnotherUserIsRefused(String user) {
        Scram scram = new Scram(SHA_256, "alice", "wonderland");
        Mqtt5BlockingClient client = connect(scram);
        scram.user = user;
        scram.password = "builder";
        assertThatThrownBy(client::reauth)
                .isInstanceOfSatisfying(
                        Mqtt5DisconnectException.class,
                        e ->
                                assertThat(e.getMqttMessage().getReasonCode())
                                        .isEqualTo(Mqtt5DisconnectReasonCode.NOT_AUTHORIZED));
    }

    @Test
    void unknownMethodAndOversizedDataAreRefused() throws IOException {
        try (CodecClient client = begin(properties("GS2-KRB5", ""))) {
            assertThat(((ConnAck) client.receive()).reason())
                    .isEqualTo(ReasonCode.BAD_AUTHENTICATION_METHOD);
        }
        try (CodecClient client = begin(properties(SHA_256, FIRST_MESSAGE + "x".repeat(65_000)))) {
            assertThat(((ConnAck) client.receive()).reason())
                    .isEqualTo(ReasonCode.PACKET_TOO_LARGE);
        }
    }

    @Test
    void onlyAMatchingAuthContinuesTheExchange() throws IOException {
        for (Packet wrong :
                List.of(
                        Publish.of("alice/a", 0, false, false, 0, Properties.EMPTY, new byte[1]),
                        new Auth(
                                ReasonCode.CONTINUE_AUTHENTICATION,
                                properties("SCRAM-SHA-512", "")),
                        new Auth(ReasonCode.REAUTHENTICATE, properties(SHA_256, FIRST_MESSAGE)),
                        new Auth(ReasonCode.SUCCESS, properties(SHA_256, "")))) {
            try (CodecClient client = begin(properties(SHA_256, FIRST_MESSAGE))) {
                assertThat(((Auth) client.receive()).reason())
                        .isEqualTo(ReasonCode.CONTINUE_AUTHENTICATION);
                client.send(wrong);
                assertThat(((ConnAck) client.receive()).reason())
                        .isEqualTo(ReasonCode.PROTOCOL_ERROR);
            }
        }
    }

    @Test
    void firstMessageMayFollowTheConnect() throws IOException {
        try (CodecClient client =
                begin(Properties.builder().text(Property.AUTHENTICATION_METHOD, SHA_256).build())) {
            assertThat(((Auth) client.receive()).properties().binary(Property.AUTHENTICATION_DATA))
                    .isEmpty();
            client.send(
                    new Auth(
                            ReasonCode.CONTINUE_AUTHENTICATION,
                            properties(SHA_256, FIRST_MESSAGE)));
            assertThat(((Auth) client.receive()).properties().binary(Property.AUTHENTICATION_DATA))
                    .asString(UTF_8)
                    .startsWith("r=nonce");
        }
    }

    @Test
    void clientThatLoggedInWithAPasswordCannotReauthenticate() throws IOException {
        try (CodecClient client = CodecClient.connectV5(broker.port("mqtt"))) {
            client.send(
                    new Connect(
                            ProtocolVersion.V5,
                            true,
                            0,
                            "",
                            Properties.EMPTY,
                            null,
                            "alice",
                            "wonderland".getBytes(UTF_8)));
            assertThat(((ConnAck) client.receive()).reason()).isEqualTo(ReasonCode.SUCCESS);
            client.send(new Auth(ReasonCode.REAUTHENTICATE, properties(SHA_256, FIRST_MESSAGE)));
            assertThat(((Disconnect) client.receive()).reason())
                    .isEqualTo(ReasonCode.PROTOCOL_ERROR);
        }
    }

    private CodecClient begin(Properties properties) throws IOException {
        CodecClient client = CodecClient.connectV5(broker.port("mqtt"));
        client.send(new Connect(ProtocolVersion.V5, true, 0, "", properties, null, null, null));
        return client;
    }

    private static Properties properties(String method, String data) {
        return Properties.builder()
                .text(Property.AUTHENTICATION_METHOD, method)
                .text(Property.AUTHENTICATION_DATA, data)
                .build();
    }

    private Mqtt5BlockingClient connect(Scram scram) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .enhancedAuth(scram)
                        .buildBlocking();
        client.connect();
        return client;
    }

    /**
     * Runs Kafka's SCRAM client, which also verifies the broker's signature, for HiveMQ's client.
     */
    private static final class Scram implements Mqtt5EnhancedAuthMechanism {
        private final String method;
        private volatile String user;
        private volatile String password;
        private SaslClient sasl;

        Scram(String method, String user, String password) {
            this.method = method;
            this.user = user;
            this.password = password;
        }

        private byte[] first() {
            try {
                sasl = new ScramSaslClient(ScramMechanism.forMechanismName(method), this::fill);
                return sasl.evaluateChallenge(new byte[0]);
            } catch (NoSuchAlgorithmException | SaslException e) {
                throw new AssertionError(e);
            }
        }

        private void fill(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(user);
                } else if (callback instanceof PasswordCallback secret) {
                    secret.setPassword(password.toCharArray());
                }
            }
        }

        private byte[] evaluate(Optional<ByteBuffer> data) {
            try {
                return sasl.evaluateChallenge(
                        UTF_8.decode(data.orElseThrow()).toString().getBytes(UTF_8));
            } catch (SaslException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public MqttUtf8String getMethod() {
            return MqttUtf8String.of(method);
        }

        @Override
        public int getTimeout() {
            return (int) Clients.PATIENCE.toSeconds();
        }

        @Override
        public CompletableFuture<Void> onAuth(
                Mqtt5ClientConfig config, Mqtt5Connect connect, Mqtt5EnhancedAuthBuilder builder) {
            builder.data(first());
            return completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> onReAuth(
                Mqtt5ClientConfig config, Mqtt5AuthBuilder builder) {
            builder.data(first());
            return completedFuture(null);
        }

        @Override
        public CompletableFuture<Boolean> onContinue(
                Mqtt5ClientConfig config, Mqtt5Auth auth, Mqtt5AuthBuilder builder) {
            builder.data(evaluate(auth.getData()));
            return completedFuture(true);
        }

        @Override
        public CompletableFuture<Boolean> onAuthSuccess(
                Mqtt5ClientConfig config, Mqtt5ConnAck connAck) {
            evaluate(connAck.getEnhancedAuth().orElseThrow().getData());
            return completedFuture(sasl.isComplete());
        }

        @Override
        public CompletableFuture<Boolean> onReAuthSuccess(
                Mqtt5ClientConfig config, Mqtt5Auth auth) {
            evaluate(auth.getData());
            return completedFuture(sasl.isComplete());
        }

        // The client's own calls report these failures.

        @Override
        public void onAuthRejected(Mqtt5ClientConfig config, Mqtt5ConnAck connAck) {}

        @Override
        public void onReAuthRejected(Mqtt5ClientConfig config, Mqtt5Disconnect disconnect) {}

        @Override
        public void onAuthError(Mqtt5ClientConfig config, Throwable cause) {}

        @Override
        public void onReAuthError(Mqtt5ClientConfig config, Throwable cause) {}
    }
}
