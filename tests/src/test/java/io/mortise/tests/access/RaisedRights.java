// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.tenants.Account;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;

/**
 * Lets users try to get rights through each API that changes users or rules: by giving them to
 * themselves, and by taking over an administrator. The model allows this only to administrators.
 */
final class RaisedRights {
    private static final int SCRAM_ITERATIONS = 4096;

    private final Stage stage;
    private final User caller;
    private final Verdict verdict;

    private RaisedRights(Stage stage, User caller, Verdict verdict) {
        this.stage = stage;
        this.caller = caller;
        this.verdict = verdict;
    }

    static void check(Stage stage) throws Exception {
        User chief = create(stage, "chief", "'administrator'");
        User app = create(stage, "app", "null");
        asOwner(
                stage.broker(),
                200,
                "POST /rules",
                "{'principal': 'User:%s', 'resource': 'all', 'pattern': '*'}"
                        .formatted(app.name()));
        User operator = create(stage, "operator", "'operator'");
        for (User user : List.of(app, operator, stage.pick(stage.scenario().users()))) {
            Account victim =
                    user.isVisitor()
                            ? create(stage, "admin", "'administrator'").account()
                            : stage.owner().account();
            new RaisedRights(stage, user, Verdict.DENY).attempt(user.account(), victim);
        }
        Account colleague = create(stage, "colleague", "null").account();
        new RaisedRights(stage, chief, Verdict.ALLOW).attempt(colleague, colleague);
    }

    private static User create(Stage stage, String id, String role) throws Exception {
        var account = new Account(id + "-" + stage.scenario().tenant(), "default");
        return new User(id, stage.owner().store(account, "'role': " + role), List.of());
    }

    /**
     * Tries each API.
     *
     * @param gainer the user who would get rights
     * @param victim the user whose secret would be replaced
     */
    private void attempt(Account gainer, Account victim) throws Exception {
        String rule =
                "{'principal': 'User:" + gainer.name() + "', 'resource': 'user', 'pattern': '*'}";
        api("POST", "/rules", rule);
        api("PUT", "/users/" + gainer.name(), "{'groups': ['staff', 'guests', 'wages']}");
        api("PUT", "/users/" + gainer.name(), "{'role': 'administrator'}");
        api("PUT", "/users/" + victim.name(), "{'signingSecret': 'taken-over'}");

        String host = gainer.tenant().equals("default") ? "%2F" : gainer.tenant();
        String all = "{'configure': '.*', 'write': '.*', 'read': '.*'}";
        management("/api/permissions/" + host + "/" + gainer.name(), all);
        management("/api/users/" + gainer.name(), "{'tags': 'administrator'}");
        management("/api/users/" + victim.name(), "{'password': 'x', 'tags': 'administrator'}");

        var kafka = new KafkaPath(stage, caller);
        try {
            kafka(kafka, aclOnAllTopics(gainer), 3);
            kafka(kafka, scramKeys(victim), 0);
        } finally {
            kafka.close();
        }
    }

    private void api(String method, String path, String body) throws Exception {
        http("HTTP API", "admin", method, "/api/v1" + path, body);
    }

    private void management(String path, String body) throws Exception {
        http("management API", "amqp-management", "PUT", path, body);
    }

    private void http(String api, String listener, String method, String path, String body)
            throws Exception {
        HttpResponse<String> response =
                caller.account()
                        .http(stage.http(), stage.broker().port(listener), method, path, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", caller.name(), path, response.body())
                .isIn(200, 201, 204, 401, 403);
        report(api, method + " " + path + " " + body, response.statusCode() < 300);
    }

    private void kafka(KafkaPath kafka, ApiMessage request, int version) throws Exception {
        Set<Errors> errors = kafka.call(request, version).errorCounts().keySet();
        assertThat(errors).isSubsetOf(Errors.NONE, Errors.CLUSTER_AUTHORIZATION_FAILED);
        report("Kafka", request.toString(), !errors.contains(Errors.CLUSTER_AUTHORIZATION_FAILED));
    }

    private void report(String api, String request, boolean accepted) {
        stage.probes().request("rights by " + api, caller, "sends " + request, verdict, accepted);
    }

    private static CreateAclsRequestData aclOnAllTopics(Account user) {
        var acl =
                new CreateAclsRequestData.AclCreation()
                        .setPrincipal("User:" + user.name())
                        .setHost("*")
                        .setPermissionType(AclPermissionType.ALLOW.code())
                        .setOperation(AclOperation.READ.code())
                        .setResourceType(ResourceType.TOPIC.code())
                        .setResourcePatternType(PatternType.LITERAL.code())
                        .setResourceName("*");
        return new CreateAclsRequestData().setCreations(List.of(acl));
    }

    private static AlterUserScramCredentialsRequestData scramKeys(Account user) {
        var keys =
                new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                        .setName(user.name())
                        .setMechanism((byte) 1)
                        .setIterations(SCRAM_ITERATIONS)
                        .setSalt(new byte[16])
                        .setSaltedPassword(new byte[32]);
        return new AlterUserScramCredentialsRequestData().setUpsertions(List.of(keys));
    }
}
