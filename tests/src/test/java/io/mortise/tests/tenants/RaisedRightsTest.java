// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Users try to get rights that they were not given, through each API that changes rights. */
class RaisedRightsTest extends TenantFixture {
    private static final String PASSWORD = "{'password': 'taken-over', 'tags': ''}";

    private Account user(String name, String role, String... rules) {
        Account account = new Account(name, "default").create(broker, role);
        for (String rule : rules) {
            command(0, "acl add --user " + name + " " + rule);
        }
        return account;
    }

    private void addRule(Account caller, int status, String user, String fields) throws Exception {
        call(caller, status, "POST", "/rules", "{'principal': '%s', %s}".formatted(user, fields));
    }

    @Test
    void allRightsOfAClientAdministerNothing() throws Exception {
        Account ada = user("ada", "administrator");
        Account app = user("app", "none", "--resource all *", "--resource all management");

        call(app, 401, "PUT", "/api/users/ada", PASSWORD);
        call(app, 401, "GET", "/api/overview", "");
        call(app, 403, "PUT", "/tenants/mine", "{}");
        call(app, 403, "POST", "/backups", "{}");
        call(app, 403, "GET", "/audit", "");
        call(user("auditor", "reader"), 200, "GET", "/audit", "");
        call(app, 403, "DELETE", "/clients/any", "");
        call(app, 200, "POST", "/topics", "{'name': 'of-app'}");

        assertThat(call(ada, 200, "GET", "/api/whoami", "")).contains("administrator");
        call(user("rita", "reader"), 200, "GET", "/api/overview", "");
        command(0, "acl add --deny --user ada --resource all *");
        call(ada, 401, "GET", "/api/whoami", "");
    }

    @Test
    void rabbitMqsAdministratorChangesNoUserWithARole() throws Exception {
        Account otto = user("otto", "operator");
        user("plain", "none", "--resource all *");
        Account tagged = user("tagged", "none", "--resource cluster management");
        String nothing = "{'configure': '', 'write': '', 'read': '', 'exchange': 'amq.topic'}";

        call(tagged, 401, "PUT", "/api/users/otto", PASSWORD);
        call(tagged, 401, "DELETE", "/api/users/otto", "");
        call(tagged, 401, "POST", "/api/users/bulk-delete", "{'users': ['otto']}");
        call(tagged, 401, "PUT", "/api/topic-permissions/%2F/otto", nothing);
        call(tagged, 401, "PUT", "/api/user-limits/otto/max-connections", "{'value': 0}");
        call(
                tagged,
                401,
                "POST",
                "/api/definitions",
                "{'users': [{'name': 'otto', 'password': 'x', 'tags': ''}]}");
        call(otto, 200, "GET", "/me", "");

        call(tagged, 204, "PUT", "/api/users/plain", "{'password': 'x', 'tags': 'administrator'}");
        call(tagged, 204, "DELETE", "/api/users/plain", "");
        assertThat(command(0, "acl list")).doesNotContain("User:plain");
    }

    @Test
    void kafkasAdministratorOfAclsChangesNoUserWithARole() throws Exception {
        user("olga", "administrator");
        Account acls =
                user("acls", "none", "--resource cluster kafka-cluster", "--resource user olga");
        var topics = new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL);
        var denial =
                new AccessControlEntry("User:olga", "*", AclOperation.ALL, AclPermissionType.DENY);
        var ofRole =
                new AccessControlEntry("User:olga", "*", AclOperation.ALL, AclPermissionType.ALLOW);
        var own =
                new AccessControlEntry("User:acls", "*", AclOperation.ALL, AclPermissionType.ALLOW);
        var deletion = new UserScramCredentialDeletion("olga", ScramMechanism.SCRAM_SHA_256);

        try (Admin admin = Admin.create(acls.kafka(broker, "PLAIN"))) {
            for (var change :
                    List.of(
                            admin.createAcls(List.of(new AclBinding(topics, denial))).all(),
                            admin.deleteAcls(List.of(new AclBinding(topics, ofRole).toFilter()))
                                    .all(),
                            admin.alterUserScramCredentials(List.of(deletion)).all())) {
                assertThatThrownBy(change::get)
                        .hasCauseInstanceOf(ClusterAuthorizationException.class);
            }
            admin.createAcls(List.of(new AclBinding(topics, own))).all().get();
        }
        assertThat(command(0, "user list")).containsPattern("olga +administrator");
    }

    @Test
    void theRightToAlterUsersPassesOnOnlyTheCallersRights() throws Exception {
        user("head", "administrator");
        Account desk = user("desk", "none", "--resource user *", "plant", "--deny plant/vault");
        command(0, "acl add --user-group wages payroll");
        command(0, "acl add --user-group lines plant/line1/#");
        command(0, "acl add --deny --user-group guests payroll");

        call(desk, 200, "PUT", "/users/press", "{'password': 'x', 'groups': ['lines', 'guests']}");
        addRule(desk, 200, "User:press", "'pattern': 'plant/press/#'");
        addRule(desk, 200, "User:press", "'pattern': 'hr', 'effect': 'deny'");

        for (String pattern : List.of("payroll", "plant", "plant/+/set", "plant/{user}", "*")) {
            addRule(desk, 403, "User:press", "'pattern': '" + pattern + "'");
        }
        addRule(desk, 403, "User:desk", "'resource': 'plugin', 'pattern': '*'");
        addRule(desk, 403, "User:desk", "'resource': 'cluster', 'pattern': 'management'");
        addRule(desk, 403, "User:head", "'pattern': 'plant', 'effect': 'deny'");
        addRule(desk, 403, "User:*", "'pattern': 'plant', 'effect': 'deny'");
        call(desk, 403, "PUT", "/users/desk", "{'role': 'reader'}");
        call(desk, 403, "PUT", "/users/desk", "{'groups': ['wages']}");
        call(desk, 403, "PUT", "/users/press", "{'groups': []}");
        call(desk, 403, "PUT", "/users/head", "{'password': 'taken-over'}");
        call(desk, 403, "DELETE", "/users/head", "");
        String ownDenial =
                command(0, "acl list")
                        .lines()
                        .filter(it -> it.contains("plant/vault"))
                        .findFirst()
                        .orElseThrow();
        call(desk, 403, "DELETE", "/rules/" + ownDenial.split(" ", -1)[0], "");
    }

    @Test
    void aPartitionOrATombstoneDoesNotAvoidADeniedAddress() throws Exception {
        Account hand = user("hand", "none", "mill", "--deny --operation write mill/+/set");
        String record = "{'topic': 'mill', 'key': '%s', %s}";

        for (String rest : List.of("'value': 'open', 'partition': 0", "'value': null")) {
            call(hand, 403, "POST", "/messages", record.formatted("press/set", rest));
            call(hand, 200, "POST", "/messages", record.formatted("press/temp", rest));
        }
    }

    @Test
    void theNextUserOfANameGetsNoRights() throws Exception {
        user("first", "administrator");
        user("sam", "administrator", "payroll", "--deny vault");
        command(0, "topic create orders --tenant shop");
        command(0, "acl add --tenant shop --user sam orders");

        command(0, "user delete sam");

        assertThat(command(0, "acl list").lines().filter(it -> it.contains("User:sam")))
                .singleElement()
                .asString()
                .contains("DENY");
        assertThat(command(0, "acl list --tenant shop")).doesNotContain("User:sam");

        user("kim", "operator");
        command(0, "user delete kim --keep-rules");
        assertThat(command(0, "user put kim --generate")).contains("has the role operator");
    }

    @Test
    void theLastAdministratorKeepsItsRole() throws Exception {
        Account boss = tenant("solo");
        String path = "/users/" + boss.name();
        String rule = asOwner(broker, 200, "GET /rules?tenant=solo", "").at("/rules/0/id").asText();

        assertThat(call(boss, 400, "PUT", path, "{'role': 'reader'}"))
                .contains("last administrator");
        call(boss, 400, "DELETE", path, "");
        call(boss, 400, "DELETE", path + "?keepRules=true", "");
        call(boss, 400, "DELETE", "/rules/" + rule, "");

        call(boss, 200, "PUT", "/users/next@solo", "{'password': 'x', 'role': 'administrator'}");
        call(boss, 200, "PUT", path, "{'role': 'reader'}");
    }

    @Test
    void aCommandActsOnItsTenantOrIsRefused() {
        for (String line :
                List.of("console", "backup create " + data.resolve("all"), "plugin list")) {
            assertThat(command(2, line + " --tenant solo")).contains("takes no --tenant");
        }
        for (String line : List.of("user put boss --generate", "acl add --deny --user a b")) {
            assertThat(command(1, line + " --tenant acmee")).contains("no tenant 'acmee'");
        }
    }

    @Test
    void aMissingTenantIsNamedToThoseWhoMayListTenants() throws Exception {
        Account admin = user("lister", "administrator");
        Account app = user("stranger", "none", "--resource topic *");
        command(0, "tenant create present");
        String topic = "{'name': 't'}";
        String rule = "{'principal': 'User:x', 'pattern': 't'}";

        assertThat(
                        List.of(
                                call(admin, 403, "POST", "/topics?tenant=absent", topic),
                                call(admin, 403, "POST", "/rules?tenant=absent", rule),
                                call(admin, 403, "DELETE", "/users/x?tenant=absent", "")))
                .allMatch(it -> it.contains("there is no tenant 'absent'"));
        assertThat(call(admin, 403, "POST", "/topics?tenant=present", topic))
                .contains("needs the right");
        assertThat(call(app, 403, "POST", "/topics?tenant=absent", topic))
                .contains("needs the right");
    }

    @Test
    void theLastUserOrRuleStays(@TempDir Path folder) throws Exception {
        try (EmbeddedBroker own =
                EmbeddedBroker.builder(folder).plugins("storage-segment").start()) {
            String rule =
                    asOwner(own, 200, "POST /rules", "{'principal': 'User:old', 'pattern': 't'}")
                            .path("id")
                            .asText();
            asOwner(own, 400, "DELETE /rules/" + rule, "");

            asOwner(own, 200, "PUT /users/old", "{'credential': 'x'}");
            asOwner(own, 400, "DELETE /users/old", "");
            asOwner(own, 200, "DELETE /rules/" + rule, "");

            assertThat(asOwner(own, 400, "DELETE /users/old", "").toString())
                    .contains("every client could do everything");
        }
    }
}
