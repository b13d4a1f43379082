// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** Creating tenants, the names of their users, and who may enter them. */
class TenantsTest extends TenantFixture {
    private static final String DUPLICATES =
            """
            users:
              - {name: twin, password: twin-secret, role: reader, tenant: east}
              - {name: twin, password: twin-secret, role: reader}
              - {name: clash, password: clash-secret, signingSecret: clash-signing, tenant: east}
              - {name: clash, password: clash-secret, signingSecret: clash-signing, tenant: west}
            """;

    @Override
    String usersFile() {
        return DUPLICATES;
    }

    @Test
    void aTenantIsListedOnceItIsCreatedOrHasUsers() {
        assertThat(command(0, "tenant create shop")).contains("is created");
        assertThat(command(0, "tenant create shop")).contains("exists already");
        assertThat(command(0, "tenant list"))
                .containsPattern("shop +0 +0")
                .containsPattern("east +0 +2");
    }

    @Test
    void invalidTenantsAreRefused() {
        for (String name : List.of("default", "a@b", "x".repeat(65), "plant_01")) {
            asOwner(broker, 400, "PUT /tenants/" + name, "");
        }
        asOwner(broker, 400, "PUT /tenants/valid", "{'settings': {'unknown': 1}}");
        asOwner(broker, 404, "GET /tenants/valid", "");
        asOwner(broker, 400, "DELETE /tenants/default", "");
    }

    @Test
    void aTenantsAdministratorCreatesOnlyNamesOfTheTenant() throws Exception {
        command(0, "tenant create lab");
        Account root = new Account("root2", "default").create(broker, "administrator");
        var ann = new Account("ann-of-lab", "lab");
        call(
                root,
                200,
                "PUT",
                "/users/ann-of-lab?tenant=lab",
                "{'password': 'ann-of-lab-secret', 'role': 'administrator'}");
        assertThat(call(root, 409, "PUT", "/users/ann-of-lab", "{'generate': true}"))
                .contains("unique");

        for (String name : List.of("free", "root2", "bob@other")) {
            assertThat(call(ann, 400, "PUT", "/users/" + name, "{'generate': true}"))
                    .contains("must end in '@lab'");
        }
        call(ann, 200, "PUT", "/users/bob@lab", "{'password': 'bob@lab-secret'}");
        try (Admin admin = Admin.create(ann.kafka(broker, "SCRAM-SHA-512"))) {
            assertThatThrownBy(() -> upsert(admin, "free"))
                    .hasMessageContaining("must end in '@lab'");
            upsert(admin, "eve@lab");
        }
        assertThat(call(new Account("eve@lab", "lab"), 200, "GET", "/me", ""))
                .contains("\"tenant\":\"lab\"");

        try (Device device = new Account("bob@lab", "lab").mqtt(broker, "sensor")) {
            call(ann, 200, "DELETE", "/users/bob@lab", "");
            Await.until("the end of the deleted user's connection", () -> !device.isConnected());
        }
    }

    @Test
    void aTenantsAdministratorCannotChooseTheCostOfALogin() throws Exception {
        command(0, "tenant create slow");
        Account ann = new Account("ann@slow", "slow").create(broker, "administrator");
        String body = "{'credential': 'pbkdf2-sha512$2000000000$c2FsdA==$aGFzaA=='}";

        assertThat(call(ann, 403, "PUT", "/users/bob@slow", body)).contains("'password'");
        asOwner(broker, 200, "PUT /users/bob@slow?tenant=slow", body);
    }

    private static void upsert(Admin admin, String name) throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(name, info, name + "-secret")))
                .all()
                .get();
    }

    @Test
    void aUserOfDefaultNeedsARuleToEnterAnIsolatedTenant() throws Exception {
        Account root = new Account("root3", "default").create(broker, "administrator");
        Account bob = new Account("bob", "default").create(broker, "none");
        command(0, "acl add --user bob --resource all *");
        call(root, 201, "PUT", "/api/vhosts/office", "");
        command(0, "acl add --tenant office --user * --resource all *");
        command(0, "topic create plans --tenant office");
        call(bob, 200, "GET", "/topics/plans?tenant=office", "");
        bob.amqp(broker, "office").close();

        assertThat(command(0, "tenant create office")).contains("was in use already");
        assertThat(call(bob, 403, "GET", "/topics/plans?tenant=office", ""))
                .contains("read the user '@office'");
        call(bob, 401, "PUT", "/api/queues/office/q", "{}");
        assertThatThrownBy(() -> bob.amqp(broker, "office"))
                .cause()
                .hasMessageContaining("NOT_ALLOWED");

        command(0, "acl add --user bob --resource user --operation read @office");
        call(bob, 200, "GET", "/topics/plans?tenant=office", "");
        bob.amqp(broker, "office").close();
    }

    @Test
    void ofUsersWithOneNameOnlyThatOfDefaultLogsIn() throws Exception {
        assertThat(call(new Account("twin", "east"), 200, "GET", "/me", ""))
                .contains("\"tenant\":\"default\"");

        // Neither user of this name is in the default tenant.
        var clash = new Account("clash", "east");
        assertThatThrownBy(() -> clash.mqtt(broker, "clash"))
                .isInstanceOf(Mqtt5ConnAckException.class);
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(
                            wire.call(clash.signed(RequestCode.GET_BROKER_CLUSTER_INFO, "", ""))
                                    .getCode())
                    .isEqualTo(ResponseCode.NO_PERMISSION);
        }

        command(0, "user delete clash --tenant west");
        assertThat(call(clash, 200, "GET", "/me", "")).contains("\"tenant\":\"east\"");
    }

    @Test
    void rabbitMqsAdministratorChangesOnlyTheIsolatedTenantsThatItMayEnter() throws Exception {
        tenant("dock");
        Account app = new Account("app", "default").create(broker, "none");
        command(0, "acl add --user app --resource all *");
        command(0, "acl add --user app --resource cluster management");
        String rights = "'configure': '.*', 'write': '.*', 'read': '.*', 'exchange': 'amq.topic'";
        String queue = "{'queues': [{'vhost': 'dock', 'name': 'q', 'durable': true}]}";
        String before = call(app, 200, "GET", "/api/definitions", "");

        for (String definitions :
                List.of(
                        queue,
                        "{'policies': [{'vhost': 'dock', 'name': 'p', 'pattern': '.*',"
                                + " 'definition': {'max-length': 1}}]}",
                        "{'vhosts': [{'name': 'dock', 'description': 'taken'}]}",
                        "{'vhosts': [{'name': 'dock'}], 'permissions': [{'vhost': 'dock', 'user': 'app', %s}]}"
                                .formatted(rights))) {
            assertThat(call(app, 401, "POST", "/api/definitions", definitions)).contains("@dock");
        }
        call(app, 401, "POST", "/api/definitions/dock", queue);
        call(app, 401, "PUT", "/api/vhosts/dock", "{'description': 'taken'}");
        call(app, 401, "PUT", "/api/vhost-limits/dock/max-connections", "{'value': 0}");
        call(app, 401, "PUT", "/api/permissions/dock/app", "{" + rights + "}");
        call(app, 401, "PUT", "/api/topic-permissions/dock/app", "{" + rights + "}");
        call(app, 204, "POST", "/api/definitions", "{'vhosts': [{'name': 'dock'}]}");
        assertThat(call(app, 200, "GET", "/api/definitions", "")).isEqualTo(before);

        command(0, "acl add --user app --resource user --operation read @dock");
        call(app, 204, "POST", "/api/definitions", queue);
        call(app, 200, "GET", "/api/queues/dock/q", "");
    }

    @Test
    void importingMosquittoFilesIsolatesANewTenantAndSkipsTheRulesOfNamesakes() throws Exception {
        Account admin = new Account("admin", "default").create(broker, "none");
        Base64.Encoder base64 = Base64.getEncoder();
        String hash =
                "$6$"
                        + base64.encodeToString(new byte[12])
                        + "$"
                        + base64.encodeToString(new byte[64]);
        Path passwords =
                Files.writeString(
                        data.resolve("passwd"), "admin:%1$s\nmeter:%1$s\n".formatted(hash));
        Path acl =
                Files.writeString(
                        data.resolve("acl"),
                        """
                        pattern read news/#
                        user admin
                        topic billing/#
                        user meter
                        topic power/#
                        """);
        String files = " --passwords " + passwords + " --acl " + acl;

        assertThat(command(1, "import-mosquitto --tenant second" + files))
                .contains("tenant 'second' is created", "passwd line 1", "acl line 3");

        assertThat(command(0, "acl list --tenant second"))
                .contains("power", "news")
                .doesNotContain("billing");
        command(0, "topic create news --tenant second");
        call(admin, 403, "GET", "/topics/news?tenant=second", "");

        command(0, "topic create news --tenant third");
        assertThat(command(0, "import-mosquitto --tenant third --acl " + acl))
                .contains("warning: tenant 'third' is not isolated");
        call(admin, 200, "GET", "/topics/news?tenant=third", "");
    }

    @Test
    void anOperatorChangesOnlyTheConnectorsOfTenantsThatItMayEnter() throws Exception {
        tenant("mine");
        Account operator = new Account("otto", "default").create(broker, "operator");
        asOwner(
                broker,
                200,
                "POST /connectors?tenant=mine",
                "{'name': 'belt', 'plugin': 'connector-copy', 'topics': ['ore'], 'paused': true,"
                        + " 'settings': {'output.topic': 'iron'}}");
        String belt = "/connectors/belt";

        assertThat(call(operator, 403, "DELETE", belt, "")).contains("@mine");
        for (String action :
                List.of("pause", "resume", "restart", "tasks/0/restart", "replay", "test", "try")) {
            call(operator, 403, "POST", belt + "/" + action, "");
        }
        call(operator, 403, "PATCH", belt, "{}");
        call(operator, 403, "PATCH", belt + "/positions", "{'positions': {}}");
        call(operator, 403, "DELETE", belt + "/positions", "");
        call(operator, 200, "GET", belt, "");

        command(0, "acl add --user otto --resource user --operation read @mine");
        call(operator, 200, "DELETE", belt, "");
    }
}
