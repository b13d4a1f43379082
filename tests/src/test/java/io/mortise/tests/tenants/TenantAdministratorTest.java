// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;
import static io.mortise.tests.tenants.Neighbour.MARK;
import static io.mortise.tests.tenants.Neighbour.NAME;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.Code;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.Await;
import io.mortise.tests.kafka.SchemaClient;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.rocketmq.grpc.RawClient;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Sends every route and request as the administrator of one tenant, about the resources of two
 * others. No response may have their contents, and their state must stay the same. A route or
 * request that {@link Scope} does not classify fails.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@Tag("system")
class TenantAdministratorTest {
    private final Account ann = new Account("ann@acme", "acme");
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Neighbour> neighbours = new ArrayList<>();
    private Path data;
    private EmbeddedBroker broker;
    private Account operator;
    private Map<String, String> before;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "connector-copy")
                        .config(
                                """
                                clients: {events: true}
                                topics: {defaults: {partitions: 1}}
                                plugins:
                                  protocol-kafka: {group.initial.rebalance.delay.ms: 0, groups.partitions: 1}
                                  %s
                                """
                                        .formatted(QuickPasswords.SETTING))
                        .start();
        for (String tenant : List.of("acme", "other", MARK)) {
            asOwner(broker, 200, "PUT /tenants/" + tenant, "");
        }
        ann.create(broker, "administrator");
        operator = new Account(MARK + "-operator", "default").create(broker, "administrator");
        neighbours.add(new Neighbour(broker, http, "default"));
        neighbours.add(new Neighbour(broker, http, "other"));
        asOwner(
                broker,
                200,
                "POST /connectors",
                "{'name': '%s', 'plugin': 'connector-copy', 'topics': ['%s'], 'paused': true, 'settings': {'output.topic': '%s'}}"
                        .formatted(NAME, NAME, MARK));
        // The requests below must reach the tenant's coordinators, which start at their first use.
        try (Admin admin = Admin.create(ann.kafka(broker, "PLAIN"))) {
            admin.listConsumerGroupOffsets("own").all().get();
            admin.fenceProducers(List.of("own")).all().get();
        }
        before = state();
    }

    @AfterAll
    void stop() throws IOException {
        for (Neighbour neighbour : neighbours) {
            neighbour.close();
        }
        http.shutdownNow();
        broker.close();
    }

    @AfterEach
    void nothingElseHasChanged() throws Exception {
        state().forEach((what, text) -> assertThat(text).as(what).isEqualTo(before.get(what)));
    }

    private Map<String, String> state() throws Exception {
        Map<String, String> state = new TreeMap<>();
        for (Neighbour neighbour : neighbours) {
            neighbour
                    .state()
                    .forEach((what, text) -> state.put(neighbour.tenant() + " " + what, text));
        }
        state.put(
                "tenants",
                asOwner(broker, 200, "GET /tenants", "").findValuesAsText("name").toString());
        state.put(
                "plugins",
                asOwner(broker, 200, "GET /plugins", "").findValuesAsText("state").toString());
        state.put(
                "connectors",
                asOwner(broker, 200, "GET /connectors", "").findValues("paused").toString());
        JsonNode definitions = Account.parse(rabbitMq(operator, "GET", "/definitions", "").body());
        for (String part :
                List.of(
                        "users",
                        "vhosts",
                        "global_parameters",
                        "parameters",
                        "permissions",
                        "topic_permissions")) {
            state.put(part, definitions.path(part).toString());
        }
        return state;
    }

    private void assertRevealsNothing(String request, String response) {
        assertThat(response).as(request).doesNotContain(MARK, data.toString());
    }

    // The HTTP API

    private HttpResponse<String> admin(String method, String path, String body) throws Exception {
        return ann.http(http, broker.port("admin"), method, path, body);
    }

    @Test
    void everyOperationOfTheHttpApiStaysInTheTenant() throws Exception {
        List<String> operations = new ArrayList<>();
        for (var path : asOwner(broker, 200, "GET /openapi.json", "").path("paths").properties()) {
            path.getValue()
                    .forEachEntry(
                            (method, operation) -> {
                                if (operation.has("operationId")) {
                                    operations.add(
                                            method.toUpperCase(Locale.ROOT) + " " + path.getKey());
                                }
                            });
        }
        assertThat(operations).containsExactlyInAnyOrderElementsOf(Scope.HTTP.keySet());
        for (Neighbour neighbour : neighbours) {
            for (String operation : operations) {
                send(operation, neighbour, "");
                send(operation, neighbour, "tenant=" + neighbour.tenant());
            }
        }
    }

    private void send(String operation, Neighbour neighbour, String tenant) throws Exception {
        String method = operation.split(" ", -1)[0];
        String path = "/api/v1" + httpPath(operation.split(" ", -1)[1], neighbour);
        String query =
                switch (operation) {
                    case "GET /messages" -> "topic=" + NAME + "&from=start&";
                    case "DELETE /retained" -> "filter=%23&";
                    case "GET /rules/check" ->
                            "operation=read&name=a&user=" + neighbour.user() + "&";
                    default -> "";
                };
        String target = (path + "?" + query + tenant).replaceAll("[?&]$", "");
        HttpResponse<String> response = admin(method, target, httpBody(operation));

        String request = method + " " + target + ": " + response.body();
        assertRevealsNothing(request, response.body());
        Scope scope = Scope.HTTP.get(operation);
        if (scope == Scope.BROKER) {
            assertThat(response.statusCode()).as(request).isEqualTo(403);
        } else if (scope == Scope.EMPTY_LIST && response.statusCode() != 403) {
            assertThat(Account.parse(response.body())).as(request).allMatch(JsonNode::isEmpty);
        } else if (tenant.isEmpty()) {
            assertThat(response.statusCode()).as(request).isIn(200, 400, 404, 409);
        } else if (!path.matches("/api/v1/(login|health)")) { // These two ignore the tenant.
            assertThat(response.statusCode()).as(request).isEqualTo(403);
        }
    }

    private static String httpPath(String pattern, Neighbour neighbour) {
        String resource = pattern.split("/", -1)[1];
        String id =
                !pattern.contains("{id}")
                        ? ""
                        : switch (resource) {
                            case "clients" ->
                                    neighbour
                                            .owner("GET /clients?protocol=mqtt", "")
                                            .at("/clients/0/id")
                                            .asText();
                            case "traces" ->
                                    neighbour.owner("GET /traces", "").at("/traces/0/id").asText();
                            case "rules" ->
                                    neighbour.owner("GET /rules", "").at("/rules/0/id").asText();
                            case "delayed" ->
                                    neighbour
                                            .owner("GET /delayed/later", "")
                                            .at("/messages/0/id")
                                            .asText();
                            case "plugins" -> "protocol-mqtt";
                            default -> "1";
                        };
        String name =
                switch (resource) {
                    case "users" -> neighbour.user();
                    case "tenants" -> neighbour.tenant();
                    case "delayed" -> "later";
                    case "retained" -> NAME + "%2Fa";
                    default -> NAME;
                };
        return pattern.replace("{id}", id)
                .replace("{name}", name)
                .replace("{type}", "user")
                .replace("{kind}", "queues")
                .replace("{task}", "0")
                .replace("{engine}", "segment");
    }

    /** Returns a valid body, so that only the rights can stop the request. */
    private String httpBody(String operation) {
        return switch (operation) {
            case "POST /topics", "PUT /topology/{kind}", "POST /topology/{kind}/delete" ->
                    "{'name': 'own'}";
            case "PATCH /topics/{name}" -> "{'partitions': 7}";
            case "POST /messages" -> "{'topic': '" + NAME + "/a', 'value': 'own', 'retain': true}";
            case "POST /exchanges/{name}/publish" -> "{'value': 'own'}";
            case "POST /sessions/delete" -> "{'pattern': '*', 'includeConnected': true}";
            case "POST /groups/{name}/reset" -> "{'to': 'earliest'}";
            case "POST /groups/{name}/create" -> "{'to': 'earliest', 'topic': '" + NAME + "'}";
            case "POST /groups/{name}/delete-offsets" -> "{'topic': '" + NAME + "'}";
            case "POST /queues/{name}/move" -> "{'to': 'own'}";
            case "POST /queues/{name}/discard" -> "{'limit': 1}";
            case "POST /login" ->
                    "{'user': '%s', 'password': '%s'}".formatted(ann.name(), ann.secret());
            case "PUT /users/{name}" -> "{'generate': true, 'role': 'administrator'}";
            case "POST /rules" -> "{'principal': 'User:*', 'resource': 'all', 'pattern': '*'}";
            case "POST /topics/validate",
                    "POST /users/validate",
                    "POST /tenants/validate",
                    "POST /topology/{kind}/validate" ->
                    "[{'name': '" + NAME + "'}]";
            case "POST /rules/validate" -> "[{'principal': 'User:*', 'pattern': '*'}]";
            case "POST /traces" -> "{'clientId': '" + NAME + "'}";
            case "POST /connectors",
                    "POST /connectors/validate",
                    "POST /connectors/test",
                    "POST /connectors/try" ->
                    "{'name': 'own', 'plugin': 'connector-copy', 'topics': ['own'], 'settings':"
                            + " {'output.topic': 'copy'}}";
            default -> operation.matches("(GET|DELETE) .*") ? "" : "{}";
        };
    }

    @Test
    void metricsAndStreamsOfEventsAreRefused() throws Exception {
        assertThat(admin("GET", "/metrics", "").statusCode()).isEqualTo(403);
        var caller =
                new Caller(
                        new Principal(new TenantId(ann.tenant()), ann.name(), false), "127.0.0.1");
        for (String path : List.of("audit", "statistics", "messages")) {
            Map<String, String> query =
                    path.equals("messages") ? Map.of("tenant", "other", "topic", NAME) : Map.of();
            var request =
                    new Administration.Request("GET", "/api/v1/" + path, query, null, new byte[0]);
            assertThat(
                            broker.administration()
                                    .follow(caller, request, null)
                                    .toCompletableFuture()
                                    .join()
                                    .response()
                                    .status())
                    .as(path)
                    .isEqualTo(403);
        }
    }

    // RabbitMQ's management API and AMQP

    private HttpResponse<String> rabbitMq(Account account, String method, String path, String body)
            throws Exception {
        return account.http(http, broker.port("amqp-management"), method, "/api" + path, body);
    }

    @Test
    void everyRouteOfRabbitMqsApiStaysInTheTenant() throws Exception {
        List<String> routes = RabbitMqRoutes.all();
        assertThat(routes).containsExactlyInAnyOrderElementsOf(Scope.RABBITMQ.keySet());
        String connection =
                Account.parse(rabbitMq(operator, "GET", "/vhosts/other/connections", "").body())
                        .at("/0/name")
                        .asText();
        assertThat(connection).isNotEmpty();
        for (String route : routes) {
            sendToRabbitMq(route, ann.tenant(), connection);
            if (route.contains("{vhost}")) {
                for (String foreign : List.of("%2F", "other", "absent")) {
                    sendToRabbitMq(route, foreign, connection);
                }
            }
        }
    }

    private void sendToRabbitMq(String route, String virtualHost, String connection)
            throws Exception {
        String method = route.split(" ", -1)[0];
        String pattern = route.split(" ", -1)[1];
        String path =
                pattern.replace("{vhost}", virtualHost)
                        .replace(
                                "{user}",
                                pattern.startsWith("/connections")
                                        ? MARK + "@other"
                                        : NAME + "@default")
                        .replace("{type}", "q")
                        .replace("{channel}", encoded(connection + " (1)"))
                        .replace(
                                "{name}",
                                pattern.startsWith("/connections") ? encoded(connection) : NAME)
                        .replaceAll("\\{\\w+}", NAME);
        String body =
                """
                {'type': 'direct', 'pattern': '.', 'definition': {'max-length': 1}, 'routing_key': 'a',
                 'properties': {}, 'payload': 'own', 'payload_encoding': 'string', 'count': 1,
                 'ackmode': 'ack_requeue_false', 'encoding': 'auto', 'value': 1, 'name': 'own',
                 'password': 'own', 'tags': 'administrator', 'configure': '.*', 'write': '.*', 'read': '.*'}
                """;
        HttpResponse<String> response =
                rabbitMq(ann, method, path, method.matches("PUT|POST") ? body : "");

        String request = method + " " + path + ": " + response.body();
        assertRevealsNothing(request, response.body());
        if (Scope.RABBITMQ.get(route) == Scope.BROKER || !virtualHost.equals(ann.tenant())) {
            assertThat(response.statusCode()).as(request).isEqualTo(401);
        } else {
            assertThat(response.statusCode()).as(request).isIn(200, 201, 204, 400, 404, 501);
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    @Test
    void rabbitMqsFiguresCoverOnlyTheTenant() throws Exception {
        try (Connection _ = ann.amqp(broker)) {
            JsonNode overview = Account.parse(rabbitMq(ann, "GET", "/overview", "").body());
            assertThat(overview.at("/object_totals/connections").asInt()).isOne();
            assertThat(overview.path("message_stats")).isEmpty();
            assertThat(overview.has("churn_rates") || overview.has("listeners")).isFalse();
            assertThat(
                            Account.parse(rabbitMq(ann, "GET", "/connections", "").body())
                                    .findValuesAsText("vhost"))
                    .containsExactly(ann.tenant());
        }
        assertThat(rabbitMq(ann, "GET", "/whoami", "").body())
                .doesNotContain("administrator", "monitoring");
    }

    @Test
    void amqpRefusesOtherVirtualHosts() {
        for (String virtualHost : List.of("/", "other")) {
            assertThatThrownBy(() -> ann.amqp(broker, virtualHost))
                    .cause()
                    .hasMessageContaining("NOT_ALLOWED");
        }
    }

    // MQTT

    @Test
    void mqttWildcardsAndEventsCoverOnlyTheTenant() throws Exception {
        try (Device device =
                ann.mqtt(broker, NAME)
                        .subscribe("$SYS/#")
                        .subscribe("#")
                        .subscribe("mortise-client-events/#")) {
            device.publish("own/a", "last");
            assertThat(device.receiveUntil("last"))
                    .allMatch(
                            it -> it.equals("last") || it.equals("own") || it.contains(ann.name()));
            assertThat(
                            Account.parse(admin("GET", "/api/v1/clients?protocol=mqtt", "").body())
                                    .findValuesAsText("user"))
                    .containsExactly(ann.name());
        }
        String events = "GET /messages?tenant=acme&topic=mortise-client-events&from=start";
        Await.until(
                "the tenant's events",
                () -> !asOwner(broker, 200, events, "").path("messages").isEmpty());
        assertRevealsNothing(events, asOwner(broker, 200, events, "").toString());
    }

    // Kafka

    @Test
    void everyKafkaRequestStaysInTheTenant() throws Exception {
        Uuid topicId = neighbours.getLast().topicId();
        Struct advertised = kafka(ApiKeys.API_VERSIONS, 0, Map.of());
        for (Object item : advertised.getArray("api_keys")) {
            ApiKeys api = ApiKeys.forId(((Struct) item).getShort("api_key"));
            int version = ((Struct) item).getShort("max_version");
            for (boolean listing : List.of(false, true)) {
                List<Object> errors =
                        SchemaClient.find(
                                kafka(api, version, kafkaValues(api, topicId, listing)),
                                "error_code");
                boolean refused = errors.contains(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
                assertThat(refused)
                        .as("%s: %s", api, errors)
                        .isEqualTo(Scope.ofKafka(api) == Scope.BROKER);
            }
        }
        Map<String, Object> ofBroker =
                Map.of("resource_type", ConfigResource.Type.BROKER.id(), "resource_name", "0");
        for (ApiKeys api :
                List.of(
                        ApiKeys.DESCRIBE_CONFIGS,
                        ApiKeys.ALTER_CONFIGS,
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS)) {
            assertThat(SchemaClient.find(kafka(api, api.latestVersion(), ofBroker), "error_code"))
                    .containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        }
    }

    private Struct kafka(ApiKeys api, int version, Map<String, Object> values) throws IOException {
        try (SchemaClient client =
                new SchemaClient(broker.port("kafka"), "walk").logIn(ann.name())) {
            Struct response = client.call(api, version, values);
            assertRevealsNothing(api.name, response.toString());
            for (Object records : SchemaClient.find(response, "records")) {
                if (records instanceof MemoryRecords bytes) {
                    assertThat(bytes.sizeInBytes()).as(api.name).isZero();
                }
            }
            return response;
        }
    }

    /**
     * Returns the fields of a request about a neighbour's resources.
     *
     * @param listing true to ask for all resources, where the request can do that
     */
    private static Map<String, Object> kafkaValues(ApiKeys api, Uuid topicId, boolean listing) {
        Map<String, Object> values = new HashMap<>();
        Stream.of(
                        "name",
                        "topic",
                        "topic_name",
                        "topic_names",
                        "resource_name",
                        "subscribed_topic_names",
                        "group_id",
                        "group_ids",
                        "groups",
                        "groups_names",
                        "key",
                        "coordinator_keys",
                        "transactional_id",
                        "transactional_ids",
                        "entity_name")
                .forEach(it -> values.put(it, NAME));
        Stream.of("acks", "replica_id", "session_epoch", "duration_filter", "offset")
                .forEach(it -> values.put(it, -1));
        Stream.of(
                        "response_partition_limit",
                        "max_bytes",
                        "partition_max_bytes",
                        "max_records",
                        "count")
                .forEach(it -> values.put(it, 1_000));
        Stream.of(
                        "states_filter",
                        "types_filter",
                        "state_filters",
                        "producer_id_filters",
                        "forgotten_topics_data",
                        "resource_types",
                        "components")
                .forEach(it -> values.put(it, List.of()));
        Stream.of(
                        "cursor",
                        "transactional_id_pattern",
                        "resource_name_filter",
                        "principal_filter",
                        "host_filter")
                .forEach(it -> values.put(it, Optional.empty()));
        values.putAll(
                Map.of(
                        "topic_id",
                        topicId,
                        "resource_type",
                        2,
                        "endpoint_type",
                        1,
                        "entity_type",
                        "user"));
        switch (api) {
            case CREATE_PARTITIONS ->
                    values.putAll(Map.of("count", 2, "assignments", Optional.empty()));
            // The filter matches every ACL. Deleting those would take the tenant's own rights away.
            case DESCRIBE_ACLS ->
                    Stream.of(
                                    "resource_type_filter",
                                    "pattern_type_filter",
                                    "operation",
                                    "permission_type")
                            .forEach(it -> values.put(it, 1));
            case DELETE_ACLS -> {
                Stream.of(
                                "resource_type_filter",
                                "pattern_type_filter",
                                "operation",
                                "permission_type")
                        .forEach(it -> values.put(it, 1));
                values.put("principal_filter", "User:" + NAME + "@other");
            }
            case DELETE_TOPICS ->
                    values.put(
                            listing ? "name" : "topic_id",
                            listing ? Optional.empty() : Uuid.ZERO_UUID);
            case ALTER_CLIENT_QUOTAS ->
                    values.putAll(Map.of("key", "producer_byte_rate", "remove", true));
            case DESCRIBE_USER_SCRAM_CREDENTIALS -> values.put("name", NAME + "@other");
            case ALTER_USER_SCRAM_CREDENTIALS ->
                    values.putAll(
                            Map.of(
                                    "name",
                                    NAME + "@other",
                                    "mechanism",
                                    1,
                                    "upsertions",
                                    List.of()));
            default -> {}
        }
        if (listing && api != ApiKeys.DELETE_TOPICS) {
            Stream.of("topics", "users", "topic_partitions", "configuration_keys")
                    .forEach(it -> values.put(it, Optional.empty()));
            if (api == ApiKeys.DESCRIBE_TOPIC_PARTITIONS) {
                values.put("topics", List.of());
            }
        }
        return values;
    }

    // RocketMQ

    @Test
    void everyRocketMqRequestStaysInTheTenant() throws Exception {
        var codes = new TreeSet<Integer>();
        for (Field field : RequestCode.class.getFields()) {
            codes.add(field.getInt(null));
        }
        String fields =
                ("topic=$ originTopic=$ consumerGroup=$ group=$ groupName=$ producerGroup=$"
                     + " srcGroup=$ destGroup=$ clientId=$ namespace=$ key=$ value=own"
                     + " statsName=BROKER_PUT_NUMS statsKey=$ a=$ b=$ e=0 queueId=0 queueOffset=0"
                     + " maxMsgNums=9 sysFlag=0 commitOffset=0 timestamp=0 delayLevel=-1 maxNum=9"
                     + " beginTimestamp=0 endTimestamp=9999999999999 readQueueNums=2"
                     + " writeQueueNums=2 perm=6 isForce=true commitOrRollback=8 commitLogOffset=0"
                     + " invisibleTime=1000 pollTime=0 initMode=0 offset=")
                                .replace("$", NAME)
                        + neighbours.getLast().messagePosition();
        String body =
                "{'groupName': '$', 'clientID': 'own', 'clientId': 'own', 'consumerGroup': '$', 'group': '$', 'topic': '$'}"
                        .replace("$", NAME);
        int served = 0;
        for (int code : codes) {
            try (var wire = new WireClient(broker.port("rocketmq"))) {
                RemotingCommand response = wire.call(ann.signed(code, fields, body));
                if (response.getCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                    served++;
                    String text =
                            response
                                    + (response.getBody() == null
                                            ? ""
                                            : new String(response.getBody(), ISO_8859_1));
                    assertRevealsNothing("request " + code, text);
                    assertThat(response.getCode() == ResponseCode.NO_PERMISSION)
                            .as("request %d: %s", code, text)
                            .isEqualTo(Scope.ofRocketMq(code) == Scope.BROKER);
                }
            }
        }
        assertThat(served).isGreaterThan(60);
    }

    @Test
    void everyGrpcMethodStaysInTheTenant() throws Exception {
        assertThat(GrpcMethods.all()).containsExactlyInAnyOrderElementsOf(Scope.GRPC_OF_TENANT);
        try (RawClient client = ann.grpc(broker)) {
            for (String namespace : List.of("", "other")) {
                for (String method : Scope.GRPC_OF_TENANT) {
                    List<byte[]> responses =
                            client.call(method, GrpcMethods.request(method, namespace, NAME));

                    responses.forEach(
                            it -> assertRevealsNothing(method, new String(it, ISO_8859_1)));
                    assertThat(GrpcMethods.codes(responses))
                            .as("%s in namespace '%s'", method, namespace)
                            .isNotEmpty()
                            .isSubsetOf(
                                    Code.OK,
                                    Code.MESSAGE_NOT_FOUND,
                                    Code.BAD_REQUEST, // the recall handle
                                    Code.INVALID_RECEIPT_HANDLE,
                                    Code.NOT_IMPLEMENTED);
                }
            }
        }
    }
}
