// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryBroker.ORDER;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.UsersFile;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A user cannot learn a schema by letting the broker check or decode records with it. */
@Tag("system")
class SubjectRightsTest {
    private static final String SUBJECT = "value.schema.subject";
    private static final String USERS =
            """
            users:
              - {name: root, password: root-secret, role: administrator}
              - {name: ann, password: ann-secret}
            rules:
              - {principal: "User:ann", pattern: anns, operation: all}
              - {principal: "User:ann", pattern: fresh, operation: all}
              - {principal: "User:ann", pattern: shared, operation: describe}
              - {principal: "User:ann", resource: connector, pattern: anns, operation: all}
            """;

    @TempDir private static Path data;

    private static RegistryBroker here;
    private static RegistryClient ann;

    @BeforeAll
    static void start() throws Exception {
        var builder =
                RegistryBroker.builder(
                                data,
                                "auth-builtin",
                                "admin-http",
                                "protocol-kafka",
                                "connector-copy")
                        .users(UsersFile.read("users.yaml", USERS))
                        .config("plugins: {auth-builtin: {iterations: 10000}}");
        here = RegistryBroker.start(data, builder, "root:root-secret");
        ann = new RegistryClient(here.broker().port("admin"), "ann:ann-secret");
        here.registry().register("secrets-value", ORDER, "");
        here.run(0, "topic create anns --partitions 1");
    }

    @AfterAll
    static void stop() {
        ann.close();
        here.close();
    }

    private static String send(int status, String method, String path, String body)
            throws Exception {
        var response =
                ann.send(method + " /api/v1" + path, body, "Content-Type", "application/json");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    @Test
    void theAdminApiNeedsTheRightToANewSubject() throws Exception {
        String secret = "'configs': {'" + SUBJECT + "': ' secrets-value'}";
        assertThat(send(403, "POST", "/topics", "{'name': 'fresh', " + secret + "}"))
                .contains("secrets");
        assertThat(send(403, "PATCH", "/topics/anns", "{" + secret + "}")).contains("secrets");
        send(200, "PATCH", "/topics/anns", "{'configs': {'" + SUBJECT + "': 'shared-value'}}");

        here.run(0, "topic config anns --set " + SUBJECT + "=chosen");
        send(200, "PATCH", "/topics/anns", "{'configs': {'" + SUBJECT + "': 'chosen'}}");
    }

    @Test
    void kafkaNeedsTheRightToANewSubject() throws Exception {
        try (Admin admin =
                Admin.create(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + here.broker().port("kafka"),
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "PLAIN",
                                "sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                                        + " username='ann' password='ann-secret';"))) {
            var fresh =
                    new NewTopic("fresh", 1, (short) 1).configs(Map.of(SUBJECT, "secrets-value"));
            assertThatThrownBy(() -> admin.createTopics(List.of(fresh)).all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> setSubject(admin, "secrets-value"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            setSubject(admin, "shared-value");
        }
    }

    private static void setSubject(Admin admin, String subject) throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "anns");
        var change = new AlterConfigOp(new ConfigEntry(SUBJECT, subject), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
    }

    @Test
    void theFormatRegistryNeedsTheRightToAllSubjects() throws Exception {
        String copy =
                "{'name': 'anns', 'plugin': 'connector-copy', 'topics': ['anns'], 'settings':"
                        + " {'output.topic': 'fresh', 'value.format': '%s'}}";
        assertThat(send(403, "POST", "/connectors", copy.formatted("registry")))
                .contains("describe");
        send(200, "POST", "/connectors", copy.formatted("text"));
    }
}
