// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.tests.plugin.Tokens;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Groups from the command line, users.yaml and tokens, as MQTT and Kafka clients see them. */
class UserGroupsTest {
    private static final String USERS =
            """
            users:
              - {name: ann, password: secret, groups: [staff]}
              - {name: ops, password: secret, groups: [installers]}
              - {name: plain, password: secret}
              - {name: kafka-admin, password: secret}
            rules:
              - {principal: 'Group:staff', pattern: 'desk/{user}/#'}
              - {principal: 'Group:staff', pattern: desk, operation: create}
              - {principal: 'Group:installers', resource: plugin, pattern: '*'}
              - {principal: 'User:kafka-admin', resource: cluster, pattern: kafka-cluster}
              - {principal: 'Group:staff', tenant: acme, pattern: acme-only}
            """;

    @TempDir private static Path data;
    private static LoginBroker broker;

    @BeforeAll
    static void start() throws Exception {
        EmbeddedBroker started =
                LoginBroker.builder(data, "protocol-mqtt", "protocol-kafka")
                        .config(
                                """
                                plugins:
                                  auth-builtin: {iterations: 10000}
                                  auth-jwt: {secret: "%s", groupsClaim: realm.roles, tenantClaim: org}
                                """
                                        .formatted(Tokens.SECRET))
                        .users(UsersFile.read("users.yaml", USERS))
                        .start();
        String owner = Files.readString(data.resolve("admin.token")).trim();
        broker = new LoginBroker(started, data, HttpClient.newHttpClient(), owner);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static MqttUser connect(String user, String password) {
        return MqttUser.connect(broker.broker().port("mqtt"), "", user, password);
    }

    @Test
    void changedGroupsApplyToAnOpenConnection() throws Exception {
        broker.command("acl", "add", "--user-group", "night shift", "gate");
        try (MqttUser ann = connect("ann", "secret")) {
            assertThat(ann.mayWrite("desk/ann/lamp")).isTrue();
            assertThat(ann.mayWrite("desk/bob/lamp")).isFalse();
            assertThat(ann.mayWrite("gate")).isFalse();

            broker.command("user", "groups", "ann", "night shift");

            assertThat(ann.mayWrite("desk/ann/lamp")).isFalse();
            assertThat(ann.mayWrite("gate")).isTrue();
            assertThat(broker.command("user", "groups", "ann")).isEqualTo("night shift\n");
            String check = "GET /rules/check?user=ann&operation=write&name=gate";
            assertThat(broker.call(200, broker.owner(), check).at("/rules/0/principal").asText())
                    .isEqualTo("Group:night shift");

            broker.command("user", "groups", "ann", "--none");
            assertThat(ann.mayWrite("gate")).isFalse();
        }
    }

    @Test
    void aTokenGivesTenantAndGroupsUntilTheNextOne() throws Exception {
        try (MqttUser first = connect("", token("acme", "'staff'"))) {
            assertThat(first.mayWrite("acme-only")).isTrue();
            assertThat(first.mayWrite("desk/tom/lamp")).isFalse();

            connect("", token("acme", "")).close();

            assertThat(first.mayWrite("acme-only")).isFalse();
        }
        assertThatThrownBy(() -> connect("", Tokens.token("tom", 600)))
                .isInstanceOf(Mqtt5ConnAckException.class);
    }

    private static String token(String tenant, String groups) throws Exception {
        String claims = "'org': '%s', 'realm': {'roles': [%s]},".formatted(tenant, groups);
        return Tokens.token("tom", 600, claims.replace('\'', '"'));
    }

    @Test
    void invalidOrUnauthorizedChangesAreRefused() throws Exception {
        String owner = broker.owner();
        broker.call(400, owner, "PUT /users/new", "{'password': 'x', 'groups': ['*']}");
        broker.call(404, owner, "PUT /users/new", "{'groups': ['staff']}");
        broker.call(400, owner, "POST /rules", "{'principal': 'Group:', 'pattern': 'a'}");
        broker.call(
                400,
                owner,
                "POST /rules",
                "{'principal': 'User:*', 'patternType': 'prefix', 'pattern': 'a/{user}'}");

        broker.command("acl", "add", "--user", "plain", "--resource", "user", "staff");
        String plain = broker.logIn("plain", "secret");
        broker.call(403, plain, "POST /rules", "{'principal': 'Group:staff', 'pattern': 'a'}");
        broker.call(403, plain, "PUT /users/plain", "{'groups': ['staff']}");
    }

    @Test
    void kafkasToolsListRulesOfGroupsAndCannotTakeOverTheirMembers() throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.broker().port("kafka"),
                        "enable.metrics.push",
                        false,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        PlainLoginModule.class.getName()
                                + " required username=\"kafka-admin\" password=\"secret\";");
        try (Admin admin = Admin.create(settings)) {
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .anyMatch(it -> it.entry().principal().equals("Group:staff"));
            setPassword(admin, "newcomer");
            assertThatThrownBy(() -> setPassword(admin, "ops"))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    private static void setPassword(Admin admin, String user) throws Exception {
        var kind = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, kind, "new")))
                .all()
                .get();
    }
}
