// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The setting {@code definitionsFile}. */
final class DefinitionsFileTest {
    private static final String DEFINITIONS =
            """
            \uFEFF{"vhosts": [{"name": "shop"}],\r
             "users": [{"name": "ann", "password": "ann-secret", "tags": []}],
             "permissions": [{"user": "ann", "vhost": "shop", "configure": ".*", "write": ".*", "read": ".*"}],
             "exchanges": [{"name": "orders", "vhost": "shop", "type": "topic", "durable": true}],
             "queues": [{"name": "billing", "vhost": "shop", "durable": true}],
             "bindings": [{"source": "orders", "vhost": "shop", "destination": "billing", "routing_key": "#"}]}
            """;

    @TempDir private Path folder;

    private AmqpBroker start(String definitions) throws Exception {
        return AmqpBroker.start(builder(definitions, "additive"));
    }

    private EmbeddedBroker.Builder builder(String definitions, String usersFile) throws Exception {
        Path file = Files.writeString(folder.resolve("definitions.json"), definitions);
        return EmbeddedBroker.builder(folder.resolve("data"))
                .plugins("protocol-amqp", "auth-builtin", "storage-segment")
                .config(
                        "security: {anonymous: false, usersFile: %s}\nplugins: {%s, protocol-amqp: {definitionsFile: '%s'}}"
                                .formatted(usersFile, QuickPasswords.SETTING, file));
    }

    private static Connection connect(AmqpBroker broker) throws Exception {
        ConnectionFactory factory = broker.factory("ann", "ann-secret");
        factory.setVirtualHost("shop");
        return factory.newConnection();
    }

    @Test
    void theFirstClientFindsTheDefinitionsAndARestartKeepsTheMessages() throws Exception {
        try (AmqpBroker broker = start(DEFINITIONS);
                Connection connection = connect(broker)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish(
                    "orders", "new", MessageProperties.PERSISTENT_BASIC, "1".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(20_000);

            assertThatThrownBy(broker::connect)
                    .as("guest")
                    .isInstanceOf(AuthenticationFailureException.class);
        }
        try (AmqpBroker broker = start(DEFINITIONS);
                Connection connection = connect(broker)) {
            Channel channel = connection.createChannel();

            assertThat(channel.basicGet("billing", true).getBody()).asString().isEqualTo("1");
            assertThat(channel.queueDelete("billing").getMessageCount()).isZero();
            channel.exchangeDelete("orders");
        }
    }

    @Test
    void aRestartRestoresNoUserUntilItsEntryIsEdited() throws Exception {
        try (AmqpBroker broker = start(DEFINITIONS)) {
            assertThat(deleteAnn(broker)).doesNotContain("warning");
        }
        try (AmqpBroker broker = start(DEFINITIONS.replace("billing", "mailing"))) {
            assertThatThrownBy(() -> connect(broker))
                    .isInstanceOf(AuthenticationFailureException.class);
        }
        try (AmqpBroker broker = start(DEFINITIONS.replace("[]", "[\"management\"]"))) {
            connect(broker).close();
        }
    }

    @Test
    void anAuthoritativeUsersFileKeepsTheUsersOfTheDefinitions() throws Exception {
        UsersFile users =
                UsersFile.read("users.yaml", "users: [{name: bob, password: bob-secret}]");
        for (int i = 0; i < 2; i++) {
            try (AmqpBroker broker =
                    AmqpBroker.start(builder(DEFINITIONS, "authoritative").users(users))) {
                connect(broker).close();
                assertThat(deleteAnn(broker)).contains("warning", "definitionsFile");
            }
        }
    }

    private static String deleteAnn(AmqpBroker broker) {
        var request =
                new Request(
                        "DELETE",
                        "/api/v1/users/ann",
                        Map.of("keepRules", "true"),
                        null,
                        new byte[0]);
        var response =
                broker.broker().administration().handle(request).toCompletableFuture().join();
        assertThat(response.status()).isEqualTo(200);
        return new String(response.body(), UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "' '                                              | the definitions are empty",
                "queues:                                          | not_json",
                "{\"queues\": [{\"name\": \"q\", \"vhost\": \"x\"}]} | queue 'q' in vhost 'x'"
            })
    void invalidDefinitionsFailThePlugin(String definitions, String cause) throws Exception {
        try (AmqpBroker broker = start(definitions)) {
            assertThat(broker.broker().plugins().list())
                    .filteredOn(plugin -> plugin.state() == PluginState.FAILED)
                    .singleElement()
                    .asString()
                    .contains("protocol-amqp", "definitions.json", cause);
            assertThat(broker.broker().endpoints()).isEmpty();
        }
    }

    @Test
    void anEmptyUploadIsRefused() throws Exception {
        try (AmqpBroker broker = AmqpBroker.startWithUsers(folder);
                var management = new ManagementClient(broker)) {
            management.refused(400, "the definitions are empty", "POST", "definitions", "");
        }
    }
}
