// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.rocketmq.WireClient;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests the contents of an export, and the result of applying it. */
final class ExportTest extends TenantFixture {
    @Test
    void argumentsOfAClientKeepTheirTypesThroughAnExport() throws Exception {
        createTenant("types", "");
        Map<String, Object> arguments =
                new HashMap<>(
                        Map.of(
                                "int",
                                7,
                                "long",
                                Long.MIN_VALUE,
                                "flag",
                                false,
                                "real",
                                1e21,
                                "texts",
                                List.of("7", "true", "1e3", "null", "", "010"),
                                "table",
                                Map.of("b", List.of(1.5f, (short) 2), "a", Map.of()),
                                "time",
                                Date.from(Instant.ofEpochSecond(5)),
                                "price",
                                new BigDecimal("1.50"),
                                "bytes",
                                new byte[] {-1, 0},
                                "nan",
                                Double.NaN));
        arguments.put("void", null);
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, arguments);
            channel.queueBind("q", "amq.headers", "", arguments);
        }
        String export = export();
        JsonNode exported = new YAMLMapper().readTree(export);

        assertThat(exported.at("/queues/0/arguments"))
                .isEqualTo(exported.at("/bindings/0/arguments"))
                .isEqualTo(
                        JSON.readTree(
                                """
                                {"int": 7, "long": -9223372036854775808, "flag": false, "real": 1e21, "void": null,
                                 "texts": ["7", "true", "1e3", "null", "", "010"], "table": {"a": {}, "b": [1.5, 2]},
                                 "time": {"$timestamp": 5}, "price": {"$decimal": "1.50"}, "bytes": {"$binary": "/wA="},
                                 "nan": {"$double": "NaN"}}
                                """));
        String apply = "apply --prune --delete-data " + broker.file(export);
        Map<String, String> secrets = Map.of("PASSWORD_APP_TYPES", "secret");
        assertThat(broker.run(secrets, apply).ok()).isEqualTo(NO_CHANGES);
        // The client's binding has other widths of numbers than the file's.
        assertThat(run("apply --prune", "bindings: []").ok()).endsWith("1 change applied\n");
        assertThat(export()).contains("bindings: []");
        run("apply --prune --delete-data", "queues: []").ok();
        assertThat(broker.run(secrets, apply).ok()).endsWith("2 changes applied\n");
        assertThat(export()).isEqualTo(export);
    }

    @Test
    void exportThatIsCutOffAtAnyLineIsRefused() throws IOException {
        createTenant("truncated", "topics: [{name: ledger, configs: {retention.ms: -1}}]\n");
        String export = export();
        Map<String, String> secrets = Map.of("PASSWORD_APP_TRUNCATED", "secret");

        for (int end = export.indexOf('\n');
                end < export.length() - 1;
                end = export.indexOf('\n', end + 1)) {
            Path cut = broker.file(export.substring(0, end + 1));

            assertThat(broker.run(secrets, "apply " + cut).exits(2).err()).contains("is cut off");
        }
        assertThat(broker.run(secrets, "apply " + broker.file(export)).ok()).isEqualTo(NO_CHANGES);
    }

    @Test
    void exportNamesTheSettingsOfAVirtualHostThatItOmits() throws Exception {
        tenant = "prod";
        putWithRabbitMqApi("/vhosts/prod", "{}");
        assertThat(broker.run("export --allow-omissions --tenant prod").ok())
                .contains("# this export omits the declaration of the AMQP virtual host")
                .doesNotContain("permissions", "limits");

        putWithRabbitMqApi(
                "/topic-permissions/prod/ada",
                "{'exchange': 'events', 'write': '^eu', 'read': '^eu'}");
        putWithRabbitMqApi("/vhost-limits/prod/max-queues", "{'value': 5}");
        putWithRabbitMqApi("/user-limits/ada/max-channels", "{'value': 5}");

        assertThat(broker.run("export --tenant prod").exits(1).err())
                .contains("topic permissions", "--allow-omissions");
        assertThat(broker.run("export --allow-omissions --tenant prod").exits(0).err())
                .contains("topic permissions", "limits of the AMQP virtual host")
                .doesNotContain("other tenants", "limits of users");
        assertThat(broker.run("export --allow-omissions").exits(0).err())
                .contains("other tenants", "prod", "limits of users")
                .doesNotContain("topic permissions");
    }

    @Test
    void exportNamesTheRestrictionsOfKafkaAndRocketMq(@TempDir Path other) throws Exception {
        try (var open = new SharedBroker(other, "", "protocol-kafka", "protocol-rocketmq");
                var rocketMq = new WireClient(open.port("rocketmq"));
                Admin kafka =
                        Admin.create(
                                Map.of("bootstrap.servers", "127.0.0.1:" + open.port("kafka")))) {
            assertThat(open.run("export").exits(0).err()).doesNotContain("omits");

            var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "slow"));
            var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1000.0);
            kafka.alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(rate))))
                    .all()
                    .get();
            rocketMq.call(
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    "",
                    "{'groupName':'off','consumeEnable':false}");
            rocketMq.call(
                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                    "topic=t readQueueNums=1 writeQueueNums=1 perm=2",
                    "");

            assertThat(open.run("export --allow-omissions").exits(0).err())
                    .contains(
                            "Kafka's client quotas",
                            "RocketMQ's topic permissions",
                            "disable consumer groups");
        }
    }

    @Test
    void bansFailAnExportAlsoForACallerWhoCannotListThem() throws IOException {
        createTenant("banning", "");
        assertThat(broker.run("export --tenant banning").exits(0).err()).isEmpty();

        try (HttpAdminApi owner = broker.ownerApi()) {
            owner.send("PUT", "/bans/client/stolen?tenant=banning", null);
        }

        Outcome refused = broker.run("export --tenant banning").exits(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("the bans", "--allow-omissions");
        assertThat(broker.run("export --allow-omissions --tenant banning").ok())
                .contains("omits the bans");
        assertThat(runAs("app@$T", "export").exits(1).err())
                .contains("the bans", "--allow-omissions")
                .doesNotContain("stolen");
    }

    @Test
    void exportWithAPrefixNamesTheDenialsOutsideIt() throws IOException {
        createTenant("part", "");
        run(
                        "apply",
"""
users: [{name: a-web@$T, password: p, groups: [guests, a-apps]}]
rules:
  - {effect: deny, principal: 'User:*', pattern: t}
  - {effect: deny, principal: 'Group:guests', pattern: t}
  - {effect: deny, principal: 'Group:a-apps', pattern: t}
  - {effect: deny, principal: 'Group:unrelated', pattern: t}
""")
                .ok();

        assertThat(broker.run("export --tenant part --prefix a-").exits(0).err())
                .contains("denials for User:*", "denials for Group:guests", "the isolation")
                .doesNotContain("a-apps", "unrelated");
    }

    @Test
    void exportKeepsTheStoredSecretsOfItsBroker() throws IOException {
        String connectors =
"""
topics: [{name: t}]
connectors:
  - {name: db, plugin: connector-jdbc, topics: [t], paused: true, settings: {pk.fields: id,
     connection.url: 'jdbc:postgresql://localhost/db?password=hunter2', connection.password: hunter2}}
  - {name: rows, plugin: connector-jdbc, topics: [t], paused: true, settings: {type: source, topic: t,
     connection.url: 'jdbc:postgresql://localhost/db', incrementing.column.name: id,
     query: "SELECT id, 'https://shop/correct-horse' AS link FROM orders"}}
  - {name: hook, plugin: connector-http, topics: [t], paused: true, settings: {url: '%s',
     header.api-key: hunter2, header.x-team: hunter2, content.type: text/blue}}
"""
                        .formatted(url() + "/correct-horse");
        Path plugin =
                Shipped.jars("connectors").stream()
                        .filter(it -> it.toString().contains("mortise-connector-http-"))
                        .findFirst()
                        .orElseThrow();
        broker.run("plugin install " + plugin).ok();
        createTenant("kept", connectors);
        String export = broker.run("export --keep-passwords --tenant kept").ok();
        assertThat(export).doesNotContain("hunter2", "correct-horse", "***");

        assertThat(broker.run("diff " + broker.file(export)).exits(0).err())
                .contains(
                        "'hook' keeps its stored header.api-key",
                        "connection.url",
                        "connection.password")
                .doesNotContain("hunter2");
        assertThat(broker.run("apply " + broker.file(export.replace("blue", "red"))).ok())
                .endsWith("(content.type changed)\n1 change applied\n");

        run("diff", connectors.replace("blue", "red") + USER).exits(0);
        for (String unresolvable :
                List.of(
                        export.replace("SECRET_HOOK", "SECRET_TYPO"),
                        export.replace("name: hook", "name: copy"))) {
            assertThat(broker.run("apply " + broker.file(unresolvable)).exits(2).err())
                    .contains("header.api-key", "is not set for the broker");
        }
    }

    @Test
    void userWithoutAPasswordIsExportedWithoutOne() throws Exception {
        putWithRabbitMqApi("/users/device", "{'password_hash': '', 'tags': ''}");
        String export = broker.run("export --allow-omissions --prefix device").ok();
        String apply = "apply " + broker.file(export);

        assertThat(broker.run(apply).ok()).isEqualTo(NO_CHANGES);

        broker.run("apply --prune " + broker.file("prefix: device\nusers: []")).ok();
        assertThat(broker.run(apply).ok()).startsWith("+ user device");
        assertThat(broker.run("export --allow-omissions --prefix device").ok()).isEqualTo(export);
    }

    private static void putWithRabbitMqApi(String path, String body) throws Exception {
        String login = Base64.getEncoder().encodeToString("ada:secret".getBytes(UTF_8));
        URI uri = URI.create("http://127.0.0.1:" + broker.port("amqp-management") + "/api" + path);
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .header("Authorization", "Basic " + login)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        }
    }
}
