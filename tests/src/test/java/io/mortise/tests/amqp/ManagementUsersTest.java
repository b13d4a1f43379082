// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.CapturedLog;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Users, tags and permissions of RabbitMQ, as AMQP's clients feel them. */
class ManagementUsersTest {
    private static AmqpBroker broker;
    private static ManagementClient boss;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.startWithUsers(data);
        try (ManagementClient guest = new ManagementClient(broker);
                Connection application = broker.connect()) {
            Channel channel = application.createChannel();
            guest.expect(201, "PUT", "users/boss", "{'password': 'b', 'tags': 'administrator'}");
            boss = new ManagementClient(broker, "boss", "b");
            theFirstUserLocksNobodyOut(guest, channel);
            boss.expect(204, "DELETE", "users/guest", "");
            guest.refused(401, "Not management user", "GET", "overview", "");
            assertThatThrownBy(() -> channel.queueDeclare("later", false, false, true, null))
                    .hasStackTraceContaining("ACCESS_REFUSED");
        }
    }

    /** Terraform gives permissions only after the user is there, still as guest. */
    private static void theFirstUserLocksNobodyOut(ManagementClient guest, Channel application)
            throws Exception {
        assertThat(guest.get("whoami").path("tags").get(0).asText()).isEqualTo("administrator");
        String all = "{'configure': '.*', 'write': '.*', 'read': '.*'}";
        guest.expect(201, "PUT", "permissions/%2F/boss", all);
        assertThat(guest.get("users").findValuesAsText("name")).containsExactly("boss", "guest");
        application.queueDeclare("mine", false, false, true, null);
        try (Connection next = broker.connect()) {
            next.createChannel().queueDeclarePassive("mine");
        }
    }

    @AfterAll
    static void stop() {
        boss.close();
        broker.close();
    }

    private static Connection connect(String user, String virtualHost) throws Exception {
        ConnectionFactory factory = broker.factory(user, "p");
        factory.setVirtualHost(virtualHost);
        return factory.newConnection();
    }

    @Test
    void permissionsHoldForClientsAndComeBackAsTheyWere() throws Exception {
        boss.expect(201, "PUT", "users/ann", "{'password': 'p', 'tags': ''}");
        String permission =
                "{'configure': '^ann-', 'write': '^(ann-|amq\\\\.(default|topic)$)', 'read': ''}";
        boss.expect(201, "PUT", "permissions/%2F/ann", permission);
        JsonNode row = boss.get("permissions/%2F/ann");
        assertThat(row.path("configure").asText()).isEqualTo("^ann-");
        assertThat(row.path("write").asText()).isEqualTo("^(ann-|amq\\.(default|topic)$)");
        assertThat(row.path("read").asText()).isEmpty();

        try (Connection connection = connect("ann", "/")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("ann-1", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "ann-1", null, "x".getBytes(UTF_8));
            channel.basicPublish("amq.topic", "fleet.7", null, "x".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(10_000);
            assertThatThrownBy(() -> channel.basicGet("ann-1", true))
                    .hasStackTraceContaining("read access to queue 'ann-1'");
            Channel next = connection.createChannel();
            assertThatThrownBy(() -> next.queueDeclare("bob-1", true, false, false, null))
                    .hasStackTraceContaining("configure access to queue 'bob-1'");
        }
        boss.expect(
                204, "PUT", "permissions/%2F/ann", permission.replace("'read': ''", "'read': '.'"));
        try (Connection connection = connect("ann", "/")) {
            assertThat(connection.createChannel().basicGet("ann-1", true)).isNotNull();
        }
        boss.expect(204, "DELETE", "permissions/%2F/ann", "");
        boss.expect(404, "GET", "permissions/%2F/ann", "");
        boss.expect(204, "DELETE", "users/ann", "");
        assertThatThrownBy(() -> connect("ann", "/"))
                .isInstanceOf(AuthenticationFailureException.class);
    }

    @Test
    void aDeniedRequestIsLogged() throws Exception {
        boss.expect(201, "PUT", "users/cid", "{'password': 'p', 'tags': 'management'}");
        boss.expect(
                201,
                "PUT",
                "permissions/%2F/cid",
                "{'configure': '^cid-', 'write': '', 'read': ''}");
        try (var log = new CapturedLog();
                var cid = new ManagementClient(broker, "cid", "p")) {
            cid.refused(401, "refused", "PUT", "queues/%2F/foreign", "{}");

            assertThat(log.text()).containsPattern("User 'cid' at .* is refused .* 'foreign'");
        }
        boss.expect(204, "DELETE", "users/cid", "");
    }

    @Test
    void aPermissionOpensAnotherVirtualHost() throws Exception {
        boss.expect(201, "PUT", "vhosts/other", "");
        boss.expect(201, "PUT", "users/ben", "{'password': 'p', 'tags': []}");
        assertThatThrownBy(() -> connect("ben", "other"))
                .hasStackTraceContaining("access to vhost 'other' refused for user 'ben'");
        String all = "{'configure': '.*', 'write': '.*', 'read': '.*'}";
        boss.expect(201, "PUT", "permissions/other/ben", all);
        try (Connection connection = connect("ben", "other")) {
            connection.createChannel().queueDeclare("q", true, false, false, null);
        }
        assertThat(boss.get("users/ben/permissions")).hasSize(1);
        assertThat(boss.get("queues/other")).hasSize(1);
        // An administrator sees everything, and touches only what it has permissions for.
        boss.expect(204, "DELETE", "permissions/other/boss", "");
        boss.refused(401, "virtual host", "DELETE", "queues/other/q", "");
    }

    @Test
    void tagsSayWhatAUserMayDoHere() throws Exception {
        boss.expect(201, "PUT", "users/eye", "{'password': 'p', 'tags': 'monitoring'}");
        boss.refused(400, "tags", "PUT", "users/eye", "{'password': 'p'}");
        try (ManagementClient eye = new ManagementClient(broker, "eye", "p")) {
            assertThat(eye.get("whoami").path("tags").get(0).asText()).isEqualTo("monitoring");
            assertThat(eye.get("nodes")).hasSameSizeAs(broker.broker().broker().replicas().all());
            eye.refused(401, "administrator", "GET", "users", "");
        }
        boss.expect(204, "PUT", "users/eye", "{'password': 'p', 'tags': 'policymaker, king'}");
        assertThat(boss.get("users/eye").path("tags")).hasToString("[\"policymaker\",\"king\"]");
    }

    @Test
    void anImpersonatorPublishesForOthers() throws Exception {
        String all = "{'configure': '', 'write': '^amq[[:punct:]]fanout$', 'read': ''}";
        for (String user : List.of("relay", "plain")) {
            String tags = user.equals("relay") ? "impersonator" : "";
            boss.expect(201, "PUT", "users/" + user, "{'password': 'p', 'tags': '" + tags + "'}");
            boss.expect(201, "PUT", "permissions/%2F/" + user, all);
        }
        assertThat(boss.get("permissions/%2F/relay").path("write").asText()).contains("[:punct:]");
        AMQP.BasicProperties others = new AMQP.BasicProperties.Builder().userId("ann").build();
        try (Connection connection = connect("relay", "/")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.fanout", "", others, "x".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(10_000);
        }
        try (Connection connection = connect("plain", "/")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("amq.fanout", "", others, "x".getBytes(UTF_8));
            assertThatThrownBy(() -> channel.waitForConfirmsOrDie(10_000))
                    .hasStackTraceContaining("user_id property set to 'ann'");
        }
    }
}
