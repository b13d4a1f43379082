// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.spi.admin.Administration;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.tools.AclCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Kafka's ACLs are the broker's rules. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class AclTest {
    private SecuredBroker broker;
    private AdminTool acls;
    private Admin root;
    private ConfigsScript script;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new SecuredBroker(data, "", "protocol-mqtt");
        script = new ConfigsScript();
        acls = broker.tool(AclCommand::main, "root");
        root = broker.admin("root");
        root.createTopics(
                        List.of(
                                new NewTopic("plant", 1, (short) 1),
                                new NewTopic("office", 1, (short) 1)))
                .all()
                .get();
    }

    @AfterAll
    void stop() throws Exception {
        script.close();
        root.close();
        broker.close();
    }

    @Test
    void anAclHoldsForMqttAndIsShownAsARule() throws Exception {
        broker.user("ann");
        Mqtt5BlockingClient ann =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        ann.connectWith()
                .simpleAuth()
                .username("ann")
                .password("ann-secret".getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        var publish = ann.publishWith().topic("plant/line1").qos(MqttQos.AT_LEAST_ONCE);
        String acl =
                " --allow-principal User:ann --allow-host 127.0.0.1 --operation Write --topic pla"
                        + " --resource-pattern-type prefixed";
        assertThatThrownBy(publish::send).hasMessageContaining("PUBACK");

        acls.run("--add" + acl);
        publish.send();
        assertThat(broker.call("GET /rules", "").toString().replace("\"", ""))
                .contains(
                        "effect:ALLOW,principal:User:ann,host:127.0.0.1,resource:TOPIC,patternType:PREFIX,pattern:pla,operation:WRITE");

        acls.run("--remove --force" + acl);
        assertThatThrownBy(publish::send).hasMessageContaining("PUBACK");
        assertThat(broker.audit())
                .contains("CreateAcls", "DeleteAcls", "acl User:ann", "'pattern':'pla'");
        ann.disconnect();
    }

    @Test
    void namingADeadLetterTopicNeedsRightsToItAndToTheCluster() throws Exception {
        broker.user("dora");
        acls.run("--add --allow-principal User:dora --operation All --group letters");
        try (Admin dora = broker.admin("dora")) {
            var configs = new ConfigWalk(dora, ConfigResource.Type.GROUP);
            String config = "errors.deadletterqueue.topic.name";
            assertThatThrownBy(() -> configs.set("letters", config, "letters"))
                    .hasMessageContaining("not authorized to write");
            acls.run("--add --allow-principal User:dora --operation Write --topic letters");
            assertThatThrownBy(() -> configs.set("letters", config, "letters"))
                    .hasMessageContaining("ALTER_CONFIGS on the cluster");
            acls.run("--add --allow-principal User:dora --operation AlterConfigs --cluster");
            configs.set("letters", config, "letters");
            assertThat(configs.describe("letters").get(config).value()).isEqualTo("letters");
        }
    }

    @Test
    void aRuleIsShownAsAnAclAndOneWithoutKafkasWordsIsLeftAlone() throws Exception {
        broker.command("acl add --user bob --operation read office");
        broker.command("acl add --user bob --operation read office/+/door");
        broker.command("acl add --user bob --resource cluster --operation describe audit");
        broker.command("acl add --user bob --resource queue jobs");

        assertThat(acls.run("--list --principal User:bob"))
                .contains(
                        "name=office, patternType=LITERAL", "operation=READ, permissionType=ALLOW")
                .doesNotContain("door", "audit", "jobs");
        assertThat(root.deleteAcls(List.of(of("bob"), of("bob"))).all().get()).hasSize(1);
        assertThat(broker.command("acl list").lines().filter(it -> it.contains("bob"))).hasSize(3);
    }

    @Test
    void theToolsReadySetsComeBackAndAreFoundByMatch() throws Exception {
        acls.run(
                "--add --allow-principal User:cat --producer --topic * --transactional-id tx"
                        + " --idempotent");
        acls.run(
                "--add --allow-principal User:cat --consumer --topic off --group g"
                        + " --resource-pattern-type prefixed");
        acls.run("--add --deny-principal User:cat --operation All --topic plant");

        assertThat(root.describeAcls(of("cat")).values().get()).hasSize(10);
        assertThat(
                        acls.run(
                                "--list --principal User:cat --topic office --resource-pattern-type"
                                        + " match"))
                .contains("name=*", "name=off,")
                .doesNotContain("plant", "name=tx");
    }

    @Test
    void whatWouldHaveNoEffectIsRefused() {
        String add = "--add --allow-principal User:dan ";

        assertThat(acls.refused("--add --allow-principal Role:staff --operation Read --topic t"))
                .contains("User:name");
        assertThat(acls.refused(add + "--allow-host my.example --operation Read --topic t"))
                .contains("matches no client");
        assertThat(acls.refused(add + "--operation CreateTokens --user-principal User:x"))
                .contains("no effect");
        assertThat(acls.refused(add + "--operation TwoPhaseCommit --transactional-id x"))
                .contains("no effect");
        assertThat(broker.command("acl list")).doesNotContain("dan");
    }

    /**
     * Go's clients send 0 for what their users leave out; Terraform's users name the cluster "*".
     */
    @Test
    void aMalformedFilterDeletesNothingAndTheClusterHasOneName() throws Exception {
        try (var client = new SchemaClient(broker.port("kafka"), "").logIn("root")) {
            for (ApiKeys api :
                    List.of(ApiKeys.DESCRIBE_ACLS, ApiKeys.DELETE_ACLS, ApiKeys.CREATE_ACLS)) {
                assertThat(SchemaClient.find(client.call(api, 3, Map.of()), "error_code"))
                        .containsExactly(Errors.INVALID_REQUEST.code());
            }
        }
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.CLUSTER, "*", PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:gus", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
        assertThatThrownBy(() -> root.createAcls(List.of(acl)).all().get())
                .hasMessageContaining("kafka-cluster");
    }

    @Test
    void aDenialOfDescribeWinsAndAuthorizedOperationsAreKafkas() throws Exception {
        broker.user("eve");
        acls.run(
                "--add --allow-principal User:eve --operation Read --operation AlterConfigs --topic"
                        + " *");
        acls.run("--add --deny-principal User:eve --operation Describe --topic office");
        try (Admin eve = broker.admin("eve")) {
            var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);

            assertThat(eve.listTopics().names().get()).containsExactly("plant");
            assertThat(
                            eve.describeTopics(List.of("plant"), options)
                                    .allTopicNames()
                                    .get()
                                    .get("plant")
                                    .authorizedOperations())
                    .containsExactlyInAnyOrder(
                            AclOperation.READ,
                            AclOperation.DESCRIBE,
                            AclOperation.ALTER_CONFIGS,
                            AclOperation.DESCRIBE_CONFIGS);
        }
        assertThat(
                        root.describeCluster(
                                        new DescribeClusterOptions()
                                                .includeAuthorizedOperations(true))
                                .authorizedOperations()
                                .get())
                .hasSize(7)
                .doesNotContain(AclOperation.READ);
    }

    @Test
    void aGroupsNameDoesNotCoverLongerOnes() throws Exception {
        broker.user("fay");
        acls.run("--add --allow-principal User:fay --operation Read --group team");
        try (Admin fay = broker.admin("fay")) {
            assertThat(fay.listConsumerGroupOffsets("team").all().get()).containsKey("team");
            assertThatThrownBy(() -> fay.listConsumerGroupOffsets("team/other").all().get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
        }
    }

    /** Such a rule of an earlier release gave no right to the users and rules through Kafka. */
    @Test
    void aRuleForAllResourcesMakesNoAdministrator() throws Exception {
        broker.user("hal");
        broker.command("acl add --user hal --resource all *");
        AdminTool tool = broker.tool(AclCommand::main, "hal");
        AdminTool configs = broker.tool(script, "hal");
        String acl = " --allow-principal User:ivy --operation Read --topic plant";
        String user = "--alter --user ivy --add-config SCRAM-SHA-256=[password=p]";
        acls.run(
                "--add --allow-principal User:hal --allow-host 10.9.8.7 --operation All --cluster");

        assertThat(tool.refused("--add" + acl)).contains("by that name");
        assertThat(tool.refused("--remove --force" + acl)).contains("by that name");
        assertThat(tool.refused("--list")).contains("by that name");
        assertThat(configs.refused(user)).contains("by that name");
        try (Admin hal = broker.admin("hal")) {
            assertThatThrownBy(() -> hal.describeUserScramCredentials().all().get())
                    .hasMessageContaining("by that name");
        }

        acls.run("--add --allow-principal User:hal --operation Describe --cluster");
        assertThat(tool.run("--list")).contains("User:hal");
        assertThat(tool.refused("--add" + acl)).contains("by that name");

        acls.run("--add --allow-principal User:hal --operation Alter --cluster");
        tool.run("--add" + acl);
        configs.run(user);
    }

    @Test
    void quotasAreListedWithDescribeConfigsAndChangedWithAlterConfigs() throws Exception {
        broker.user("joe");
        AdminTool configs = broker.tool(script, "joe");
        String quota = "--alter --client meter --add-config producer_byte_rate=1000";
        acls.run("--add --allow-principal User:joe --operation DescribeConfigs --cluster");
        assertThat(configs.refused(quota)).contains("ALTER_CONFIGS");

        acls.run("--add --allow-principal User:joe --operation AlterConfigs --cluster");
        configs.run(quota);
        assertThat(configs.run("--describe --client meter")).contains("producer_byte_rate=1000");
    }

    @Test
    void aClientWithoutCredentialsAdministersOnlyWhereAnAclSaysSo(@TempDir Path data)
            throws Exception {
        try (var open = new KafkaBroker(data)) {
            var tool = new AdminTool(AclCommand::main, open.bootstrap());
            String anonymous = " --allow-principal User:ANONYMOUS --operation All --cluster";
            tool.run("--add" + anonymous);
            byte[] rule =
                    "{\"principal\":\"User:ANONYMOUS\",\"resource\":\"all\",\"pattern\":\"*\"}"
                            .getBytes(UTF_8);
            open.broker()
                    .administration()
                    .handle(
                            new Administration.Request(
                                    "POST", "/api/v1/rules", Map.of(), "application/json", rule))
                    .toCompletableFuture()
                    .get();
            tool.run("--remove --force" + anonymous);

            assertThat(tool.refused("--list")).contains("by that name");
            assertThat(tool.refused("--add" + anonymous)).contains("by that name");
        }
    }

    private static AclBindingFilter of(String user) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter(
                        "User:" + user, null, AclOperation.ANY, AclPermissionType.ANY));
    }
}
