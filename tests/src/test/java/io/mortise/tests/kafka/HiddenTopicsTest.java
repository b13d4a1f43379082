// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A client without the right to describe a topic name learns and causes nothing with it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HiddenTopicsTest {
    private SecuredBroker broker;
    private Admin root;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new SecuredBroker(data, "");
        broker.user("ann");
        root = broker.admin("root");
    }

    @AfterAll
    void stop() {
        root.close();
        broker.close();
    }

    @Test
    void deletingDoesNotRevealWhichTopicsExist() throws Exception {
        root.createTopics(List.of(new NewTopic("payroll", 1, (short) 1))).all().get();
        broker.command("acl add --user ann --operation describe visible");

        try (Admin ann = broker.admin("ann")) {
            for (String name : List.of("payroll", "missing")) {
                assertThatThrownBy(() -> ann.deleteTopics(List.of(name)).all().get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
            }
            assertThatThrownBy(() -> ann.deleteTopics(List.of("visible")).all().get())
                    .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        }
    }

    @Test
    void aMetadataRequestCreatesNoTopicThatTheClientMayNotDescribe() throws Exception {
        broker.command("acl add --user ann --operation create hidden");
        broker.command("acl add --user ann created");
        Map<String, Object> config = broker.as("ann");
        config.put("enable.idempotence", false);

        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            assertThatThrownBy(() -> producer.partitionsFor("hidden"))
                    .isInstanceOf(TopicAuthorizationException.class);
            assertThat(producer.partitionsFor("created")).isNotEmpty();
        }

        assertThat(root.listTopics().names().get()).contains("created").doesNotContain("hidden");
    }

    @Test
    void aLiteralAclWithAnAsteriskIsRefused() {
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "secret*", PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:ann", "*", AclOperation.ALL, AclPermissionType.DENY));

        assertThatThrownBy(() -> root.createAcls(List.of(acl)).all().get())
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("'prefix'");
    }
}
