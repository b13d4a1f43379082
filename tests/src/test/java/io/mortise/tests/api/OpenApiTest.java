// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Connection;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.RabbitServer;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.ControlSocket;
import io.mortise.tests.cluster.EmbeddedCluster;
import io.mortise.tests.cluster.EmbeddedGroup;
import io.swagger.v3.oas.models.SpecVersion;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The OpenAPI document is valid, has the router's routes, and describes what each answers. */
@Timeout(180)
@Tag("system")
class OpenApiTest {
    static final String SINK =
            """
            package made;
            import io.mortise.spi.connector.*;
            import java.util.*;
            public class Sink implements ConnectorProvider, SinkConnector, SinkTask {
                public List<Connector> connectors() { return List.of(this, new Link()); }
                public String name() { return "nowhere"; }
                public String description() { return "Drops what it gets."; }
                public List<Setting> settings() { return List.of(); }
                public void test(TaskContext context) {}
                public Guarantee guarantee(Settings settings) { return Guarantee.AT_LEAST_ONCE; }
                public SinkTask task(TaskContext context) { return this; }
                public Map<SinkPartition, Long> start(List<SinkPartition> all) { return Map.of(); }
                public void put(List<SinkRecord> records, Rejections rejections) {}
                public void stop() {}
                public void close() {}
            }
            class Link implements LinkConnector, LinkTask, LinkRemote {
                public String name() { return "link"; }
                public String description() { return "Finds one empty topic."; }
                public List<Setting> settings() { return List.of(Setting.list("groups", "Groups."), Setting.flag("trusted", "Trust."), Setting.text("registry", "Schemas.")); }
                public RemoteRegistry schemaRegistry(Settings settings) {
                    return settings.has("registry") ? new RemoteRegistry(settings.text("registry"), "", "", "", "") : null;
                }
                public boolean trustsSource(Settings settings) { return settings.has("trusted"); }
                public void test(TaskContext context) {}
                public Guarantee guarantee(Settings settings) { return Guarantee.EXACTLY_ONCE; }
                public String compression(Settings settings) { return "none"; }
                public boolean followsDeletions(Settings settings) { return false; }
                public List<String> groups(Settings settings) { return settings.list("groups"); }
                public SourceAccess access(TaskContext context) {
                    var rule = new Rule("allow", "User:a", "*", "topic", "literal", "t", "read");
                    return new SourceAccess(List.of(rule), List.of("Quotas"));
                }
                public LinkTask task(TaskContext context) { return this; }
                public void start(Map<String, String> positions) {}
                public List<RemoteTopic> topics(java.util.function.Predicate<String> share) {
                    var id = new java.util.UUID(1, 1);
                    var topic = new RemoteTopic("linked", id, Map.of(), List.of(new Range(0, 0, 0)));
                    return share.test("linked") ? List.of(topic) : List.of();
                }
                public LinkRemote remote(TaskContext context) { return this; }
                public Slice read(String topic, int partition, long at) { return new Slice(at, at, List.of()); }
                public List<MissingRight> missingRights(java.util.Set<String> topics, java.util.Set<String> groups) {
                    return List.of(new MissingRight("linked", "", "no right to write"));
                }
                public void fence() {}
                public long[] write(List<SinkRecord> records) { return new long[0]; }
                public void commit() {}
                public Map<String, List<GroupOffset>> committedOffsets(java.util.Set<String> groups) { return Map.of(); }
                public void commitOffsets(String group, List<GroupOffset> offsets) {}
                public void assign(List<Cursor> cursors) {}
                public List<SourceRecord> poll() { return List.of(); }
                public List<Span> spans() { return List.of(); }
                public Map<String, List<GroupOffset>> groupOffsets() { return Map.of(); }
                public void stop() {}
                public void close() {}
            }
            """;

    @TempDir private static Path folder;
    private static LiveApi api;

    @BeforeAll
    static void start() throws Exception {
        api =
                new LiveApi(
                        "remoteStorage: {store: directory}\n",
                        folder.resolve("data"),
                        "admin-console",
                        "schema-registry",
                        "storage-tiered",
                        "storage-directory");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void aParserOfOpenApiFindsNoFault() {
        SwaggerParseResult parsed =
                new OpenAPIV3Parser().readContents(api.get("/openapi.json").toString());

        assertThat(parsed.getMessages()).isEmpty();
        assertThat(parsed.getOpenAPI().getSpecVersion()).isEqualTo(SpecVersion.V31);
    }

    @Test
    void itHasEveryRouteAndNoOther() {
        List<String> routes = ((AdminRouter) api.broker().administration()).operations();

        assertThat(api.contract().operations())
                .containsExactlyInAnyOrderElementsOf(
                        routes.stream().map(it -> it.replace("/api/v1", "")).toList());
    }

    @Test
    void eachChangingOperationStatesWhetherItCanDiscard() {
        JsonNode document = api.get("/openapi.json");
        for (JsonNode path : document.path("paths")) {
            for (String method : List.of("post", "put", "patch", "delete")) {
                if (path.has(method)) {
                    checkDeclaredDiscarding(document, path.get(method));
                }
            }
        }
    }

    private static void checkDeclaredDiscarding(JsonNode document, JsonNode operation) {
        String id = operation.path("operationId").asText();
        String declared = operation.path("x-discards").asText();
        assertThat(declared).as("x-discards of %s", id).isIn("never", "guarded");
        if (declared.equals("guarded")) {
            String previewId = operation.path("x-preview").asText(id);
            JsonNode preview =
                    document.findParents("operationId").stream()
                            .filter(it -> it.path("operationId").asText().equals(previewId))
                            .findFirst()
                            .orElseThrow();
            assertThat(members(document, preview.path("requestBody")))
                    .as("the request of %s", id)
                    .contains("preview", "bounds");
            assertThat(members(document, operation.at("/responses/200")))
                    .as("the response of %s", id)
                    .contains("loss");
        }
    }

    /** Returns the names of the members of a request or response. */
    private static List<String> members(JsonNode document, JsonNode node) {
        if (node.has("$ref")) {
            return members(document, document.at(node.path("$ref").asText().substring(1)));
        } else if (node.has("content")) {
            return members(document, node.at("/content/application~1json/schema"));
        }
        List<String> names = new ArrayList<>();
        node.path("properties").fieldNames().forEachRemaining(names::add);
        node.path("allOf").forEach(it -> names.addAll(members(document, it)));
        return names;
    }

    @Test
    void theCheckNoticesWhatIsMissingWrongOrNotDocumented() {
        for (String answer : List.of("{}", "{'purged': 'one'}", "{'purged': 1, 'more': 1}")) {
            assertThatThrownBy(
                            () ->
                                    api.contract()
                                            .check(
                                                    "POST",
                                                    "/queues/a/purge",
                                                    new byte[0],
                                                    200,
                                                    json(answer)))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("Expecting empty");
        }
    }

    @Test
    @Timeout(420) // includes the start of a cluster
    void everyOperationAnswersAsItIsDescribed() throws Exception {
        topics();
        clientsAndSessions();
        groups();
        queues();
        schemas();
        pluginsAndConnectors();
        theBroker();
        access(); // last: from then on clients must log in

        List<String> answered = new ArrayList<>(api.answered());
        answered.addAll(changeTheCluster());
        assertThat(answered).containsExactlyInAnyOrderElementsOf(api.contract().operations());
    }

    /** Checks and returns the operations that need a cluster. */
    private static List<String> changeTheCluster() throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder.resolve("cluster"),
                                "remoteStorage: {store: directory}",
                                (_, _) -> {})
                        .start()) {
            return Stream.concat(
                            Stream.of(previewPromotion(cluster)),
                            removeGroupAndMember(cluster).stream())
                    .toList();
        }
    }

    private static String previewPromotion(EmbeddedCluster cluster) throws Exception {
        cluster.startStandby(3);
        Await.until(
                "the standby",
                () ->
                        cluster.command(3, "cluster promote --planned --dry-run")
                                .contains("can be promoted"));
        String path = "/cluster/promotion";
        String json = "{\"planned\": true, \"preview\": true}";
        var response = new ControlSocket(cluster.data(3)).send("POST", "/api/v1" + path, json);
        JsonNode answer = LiveApi.JSON.readTree(response.body());

        assertThat(response.status()).as("%s", answer).isEqualTo(200);
        return api.contract().check("POST", path, json.getBytes(UTF_8), 200, answer);
    }

    private static List<String> removeGroupAndMember(EmbeddedCluster cluster) throws Exception {
        try (var _ = new EmbeddedGroup(folder, cluster, 1, "").start("ready")) {
            cluster.awaitInSync();
            check(cluster, "GET", "/cluster");
            String shown;
            String changed;
            try (var _ = cluster.startBrokerNode(20, "broker, connectors", "")) {
                Await.until(
                        "the pool", () -> cluster.command(0, "connector pool").contains("1000"));
                shown = check(cluster, "GET", "/connector-pool");
                changed = check(cluster, "PUT", "/connector-pool", "{\"fallBack\": true}");
            }
            Await.until("no nodes", () -> !cluster.command(0, "connector pool").contains("1000"));
            return List.of(
                    shown,
                    changed,
                    check(cluster, "DELETE", "/connector-pool"),
                    check(cluster, "GET", "/cluster/groups/1"),
                    check(cluster, "POST", "/cluster/groups/1/delete", "{\"preview\": true}"),
                    check(cluster, "DELETE", "/cluster/groups/1"),
                    check(cluster, "DELETE", "/cluster/members/" + cluster.passive()));
        }
    }

    private static String check(EmbeddedCluster cluster, String method, String path)
            throws Exception {
        return check(cluster, method, path, "");
    }

    private static String check(EmbeddedCluster cluster, String method, String path, String json)
            throws Exception {
        byte[] body = json.getBytes(UTF_8);
        String type = json.isEmpty() ? null : "application/json";
        var request = new Administration.Request(method, "/api/v1" + path, Map.of(), type, body);
        Administration.Response response =
                cluster.active().administration().handle(request).toCompletableFuture().get();
        JsonNode answer = LiveApi.JSON.readTree(response.body());

        assertThat(response.status()).as("%s", answer).isEqualTo(200);
        return api.contract().check(method, path, body, 200, answer);
    }

    private static void topics() {
        api.post("/topics", "{'name': 'gone', 'configs': {'retention.ms': 1000}}");
        api.call(
                200,
                "PATCH",
                "/topics/gone",
                "{'partitions': 9, 'configs': {'retention.ms': null}}");
        api.post("/topics/gone/delete", "{'preview': true}");
        api.call(200, "DELETE", "/topics/gone", "");
        api.post(
                "/messages",
                "{'topic': 'a/b', 'valueBase64': '/w==', 'retain': true, 'expirySeconds': 600,"
                        + " 'headers': [{'name': 'h', 'valueBase64': '/w=='}]}");
        api.post("/messages", "[{'topic': 'a', 'keyBase64': '/w==', 'value': null}]");
        getAll("/topics", "/topics/a", "/configs", "/messages?topic=a&from=start");
        api.post("/topics/a/move", "{'engine': 'segment'}");
        getAll(
                "/topics/a/move",
                "/topics/a/consumers",
                "/topics/a/history",
                "/topics/a/flow",
                "/transactions",
                "/retained",
                "/retained/a%2Fb");
        api.post("/retained/delete?filter=a/b", "{'preview': true}");
        api.call(200, "DELETE", "/retained?filter=a/b", "");
        api.post("/topics", "{'name': 'later', 'configs': {'delivery.delay.ms': '1h'}}");
        api.post("/messages", "{'topic': 'later', 'value': 'x'}");
        api.get("/delayed");
        String id = api.get("/delayed/later").at("/messages/0/id").asText();
        api.post("/delayed/later/" + id + "/delete", "{'preview': true}");
        api.call(200, "DELETE", "/delayed/later/" + id, "");
        api.post("/delayed/later/delete", "{'preview': true}");
        api.call(200, "DELETE", "/delayed/later", "");
    }

    private static void clientsAndSessions() {
        Mqtt5BlockingClient device = api.mqtt("pump").buildBlocking();
        device.connectWith().noSessionExpiry().send();
        device.subscribeWith().topicFilter("a/#").send();
        String client = "/clients/" + api.get("/clients?search=pump").at("/clients/0/id").asText();
        getAll(client + "/history");
        getAll(client, "/sessions", "/sessions/pump");
        api.call(200, "DELETE", client, "");
        api.post("/sessions/pump/delete", "{'preview': true}");
        api.call(200, "DELETE", "/sessions/pump", "");
        api.post("/sessions/delete", "{'prefix': 'pump', 'dryRun': true}");
        api.call(200, "PUT", "/bans/client/pump", "{'reason': 'leaks', 'seconds': 60}");
        getAll("/bans", "/client-events");
        api.call(200, "DELETE", "/bans/client/pump", "");
        String trace = "/traces/" + api.post("/traces", "{'filter': 'a/#'}").path("id").asText();
        api.post(trace + "/stop", "");
        getAll("/traces", trace);
        api.call(200, "DELETE", trace, "");
    }

    private static void groups() {
        try (var consumer = api.kafka("readers", "classic")) {
            consumer.commitSync(Map.of(new TopicPartition("a", 0), new OffsetAndMetadata(0)));
        }
        getAll(
                "/groups",
                "/groups/readers/history",
                "/groups/readers",
                "/groups/readers?protocol=kafka");
        api.post("/groups/readers/reset", "{'to': 'latest'}");
        api.post("/groups/later/create", "{'to': 'latest', 'topic': 'a'}");
        api.post("/groups/later/delete-offsets", "{'topic': 'a'}");
        api.post("/groups/readers/delete", "{'preview': true}");
        api.call(200, "DELETE", "/groups/readers", "");
        getAll("/attention", "/sessions?sort=backlog");
    }

    private static void queues() throws Exception {
        try (Connection connection = api.amqp("worker")) {
            connection.createChannel().queueDeclare("..", true, false, false, null);
            connection.createChannel().basicConsume("..", false, (_, _) -> {}, _ -> {});
            assertThat(api.get("/queues/=../consumers").at("/consumers/0/client").asText())
                    .isEqualTo("worker");
        }
        api.post("/messages", "{'topic': 'amq.default/..', 'value': 'x'}");
        getAll(
                "/queues",
                "/queues/=..",
                "/queues/=../messages",
                "/queues/=../history",
                "/exchanges",
                "/bindings",
                "/policies");
        api.post("/queues/=../replay", "{'limit': 1}");
        api.call(200, "PUT", "/topology/queues", "{'name': 'parked'}");
        api.post("/queues/=../move", "{'to': 'parked', 'preview': true}");
        api.post("/queues/=../discard", "{'limit': 1}");
        try (var rabbit = new RabbitServer()) {
            api.post(
                    "/queues/parked/import",
                    "{'host': '127.0.0.1', 'port': %d, 'user': 'guest', 'password': 'guest'}"
                            .formatted(rabbit.port()));
        }
        api.post("/topology/queues/delete", "{'name': 'parked'}");
        api.post("/queues/=../purge", "");
        String publish = "/exchanges/amq.default/publish";
        assertThat(
                        api.post(publish, "{'routingKey': '..', 'value': 'x', 'headers': {'a': 1}}")
                                .path("routed")
                                .asBoolean())
                .isTrue();
        api.call(400, "POST", publish, "{'routingKey': '" + "k".repeat(256) + "', 'value': 'x'}");
        api.call(404, "POST", "/exchanges/absent/publish", "{'value': 'x'}");
        topology();
    }

    private static void schemas() {
        int port = api.broker().port("schema-registry");
        api.post("/schemas/import", "{'url': 'http://127.0.0.1:%d'}".formatted(port));
        String subjects =
                "[{'name': 's', 'compatibility': 'full', 'versions': [{'version': 1, 'id': 7,"
                        + " 'schemaType': 'json', 'schema': '{}'}]}]";
        api.post("/subjects/validate", subjects);
        api.post("/subjects", subjects);
        api.call(400, "POST", "/subjects", subjects.replace("7", "8"));
        api.get("/subjects");
        api.get("/schemas");
        api.get("/schemas/s");
        api.post("/schemas/s/compare", "{'from': 1, 'schema': 'false'}");
    }

    private static void topology() {
        String policy = "{'name': 'p', 'pattern': 'q', 'definition': {'max-length': 1}}";
        String binding = "{'source': 'e', 'destination': 'q', 'arguments': {'a': [1, null]}}";
        api.post(
                "/topology/bindings/validate",
                "[{'source': 'e', 'destination': 'q', 'plannedExchanges': [{'name': 'e'}]}]");
        for (String[] object :
                new String[][] {
                    {"exchanges", "{'name': 'e', 'type': 'topic'}"},
                    {"queues", "{'name': 'q'}"},
                    {"bindings", binding},
                    {"policies", policy},
                    {"operatorPolicies", policy}
                }) {
            api.call(200, "PUT", "/topology/" + object[0], object[1]);
            api.get("/topology/" + object[0]);
        }
        api.post("/topology/bindings/delete", binding);
    }

    private static void pluginsAndConnectors() throws Exception {
        api.get("/doctor"); // before a plugin has stopped, or it searches the heap
        byte[] installed = sink("1.10.0").source("made.Sink", SINK).bytes();
        assertThat(plan(installed).path("action").asText()).isEqualTo("install");
        api.upload(200, "/plugins?file=sink.jar", installed);
        getAll(
                "/plugins",
                "/plugins/sink",
                "/connector-plugins",
                "/connector-plugins/sink?type=nowhere",
                "/connector-catalog",
                "/connector-catalog/mariadb-driver");
        api.post(
                "/connector-catalog/mariadb-driver/install",
                "{'repository': '" + ConnectorArchive.catalogJars() + "'}");
        api.post("/connector-catalog/mariadb-driver/uninstall", "");

        String body =
                "{'name': 'c', 'plugin': 'sink', 'topics': ['a'], 'settings': {'tasks.max': 1}}";
        api.post("/connectors/validate", body.replace(": 1", ": 'none'"));
        api.post("/connectors/test", body);
        api.post("/connectors/try", body);
        assertThat(
                        api.post("/formats/text/decode", "{'values': ['YQ==']}")
                                .at("/results/0/json")
                                .asText())
                .isEqualTo("\"a\"");
        api.call(400, "POST", "/formats/text/decode", "{'values': ['?']}");
        api.call(400, "POST", "/formats/absent/decode", "{}");
        api.post("/connectors", body);
        api.await("/connectors/c", it -> !it.at("/status/lag").isEmpty());
        api.call(
                200,
                "PATCH",
                "/connectors/c",
                "{'settings': {'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name':"
                        + " 'rejected'}}");
        for (String action : List.of("test", "try", "restart", "tasks/0/restart", "pause")) {
            api.post("/connectors/c/" + action, "");
        }
        api.await("/connectors/c", it -> it.at("/status/state").asText().equals("PAUSED"));
        api.call(200, "PATCH", "/connectors/c/positions", "{'positions': {'a-0': '0'}}");
        getAll("/connectors", "/connectors/c/positions");
        api.post("/connectors/c/positions/delete", "{'preview': true}");
        api.call(200, "DELETE", "/connectors/c/positions", "");
        api.post("/connectors/c/resume", "");
        api.post("/connectors/c/replay", "");
        api.post("/connectors", "{'name': 'l', 'plugin': 'sink', 'settings': {'type': 'link'}}");
        api.await("/connectors/l", it -> it.at("/status/state").asText().equals("RUNNING"));
        api.post("/connectors/l/sync", "");
        api.post("/connectors/l/source-access", "");
        api.post("/connectors/l/verification", "{'topics': ['linked']}");
        api.await("/connectors/l/verification", it -> it.path("state").asText().equals("EQUAL"));
        api.post("/connectors/l/promote", "{'force': true}");
        assertThat(api.command(1, "link", "check", "l", "--before", "reverse"))
                .contains("no right to write", "stops: promote --reverse, revert");
        api.post("/connectors/l/check", "");
        JsonNode bounds =
                api.post("/connectors/l/promote", "{'reverse': true, 'preview': true}")
                        .at("/loss/bounds");
        api.refused(409, "POST", "/connectors/l/promote", "{'reverse': true, 'bounds': []}");
        api.post("/connectors/l/promote", "{'reverse': true, 'bounds': " + bounds + "}");
        api.refused(409, "POST", "/connectors/l/revert", "{}");
        api.refused(409, "POST", "/connectors/l/revert", "{'force': true, 'bounds': []}");
        bounds = api.post("/connectors/l/revert", "{'preview': true}").at("/loss/bounds");
        api.post("/connectors/l/revert", "{'bounds': " + bounds + "}");
        assertThat(api.command(0, "link", "delete", "l", "--dry-run"))
                .contains("link 'l' keeps forgotten producers out");
        api.refused(409, "POST", "/connectors/l/delete", "{'bounds': []}");
        bounds = api.post("/connectors/l/delete", "{'preview': true}").at("/loss/bounds");
        api.post("/connectors/l/delete", "{'bounds': " + bounds + "}");
        api.call(200, "DELETE", "/topics/linked", "");

        plansBeside(installed);
        api.call(200, "DELETE", "/connectors/c", "");
        api.post("/plugins/sink/stop", "");
        api.upload(200, "/plugins?upgrade=true", sink("1.11.0").source("made.Sink", SINK).bytes());
        assertThat(api.post("/plugins/sink/rollback", "").path("version").asText())
                .isEqualTo("1.10.0");
        api.post("/plugins/sink/start", "");

        api.call(200, "DELETE", "/plugins/sink", "");
    }

    /** What other bundles would change while version 1.10.0 runs a connector. */
    private static void plansBeside(byte[] installed) throws Exception {
        byte[] newer =
                sink("2.0.0")
                        .upgrade("restart")
                        .descriptor(
                                it ->
                                        it.replaceFirst(
                                                "\\{", "{\"capabilities\": [\"access-control\"],"))
                        .bytes();
        assertThat(plan(newer))
                .isEqualTo(
                        json(
                                """
                                {'action': 'upgrade', 'id': 'sink', 'kind': 'connector', 'version': '2.0.0',
                                 'installedVersion': '1.10.0', 'licence': 'Apache-2.0', 'listeners': [],
                                 'capabilities': ['access-control'], 'newCapabilities': ['access-control'],
                                 'upgrade': 'restart', 'usedBy': ['connector \\u0027c\\u0027']}\
                                """));
        assertThat(plan(installed).path("action").asText()).isEqualTo("same");
        assertThat(plan(sink("1.9.0").bytes()).path("action").asText()).isEqualTo("downgrade");
        assertThat(plan("no jar".getBytes(UTF_8)).isNull()).isTrue();
        assertThat(api.get("/plugins/sink").path("version").asText()).isEqualTo("1.10.0");
    }

    /** Without its class, which a plan does not need. */
    static TestBundle sink(String version) {
        return TestBundle.of("sink")
                .version(version)
                .kind("connector", "io.mortise.spi.connector.ConnectorProvider")
                .spiRange("[1.0,2)")
                .imports("io.mortise.spi.connector")
                .provider("made.Sink");
    }

    private static JsonNode plan(byte[] bundle) {
        return api.upload(200, "/plugins/verify", bundle).path("plan");
    }

    private static void theBroker() {
        api.call(200, "PUT", "/tenants/acme", "");
        api.call(200, "PATCH", "/tenants/acme", "{\"quotas\": {\"stored.bytes\": \"1GB\"}}");
        api.post("/tenants/validate", "[{'name': 'acme', 'quotas': {'connections': 1, 'a': 1}}]");
        getAll("/tenants", "/tenants/acme", "/tenants/default");
        api.post("/tenants/acme/delete", "{'preview': true}");
        api.call(200, "DELETE", "/tenants/acme", "");
        getAll("/cluster", "/health", "/statistics?seconds=60", "/storage", "/openapi.json");
        api.post("/storage/segment/check", "");
        api.post("/remote/sync?takeOver=false", "");
        api.post("/remote/check", "");
        api.post("/remote/preview-loss", "");
        api.post("/remote/rebuild", "{}");
        api.get("/remote");
        api.post("/profile", "{'seconds': 1}");
        api.call(200, "DELETE", "/profile", "");
        api.post("/backups", "{'file': '" + folder.resolve("backup") + "'}");
    }

    private static void access() {
        String token = api.post("/login-links", "").path("token").asText();
        String session =
                "Bearer "
                        + api.call("", 200, "POST", "/login", "{'token': '" + token + "'}")
                                .path("session")
                                .asText();
        api.call(session, 200, "GET", "/me", "");
        api.call(session, 200, "POST", "/logout", "");
        api.call(session, 401, "GET", "/me", "");
        api.call(200, "PUT", "/users/ann", "{'generate': true, 'role': 'reader'}");
        api.post("/rules", "{'principal': 'User:bob', 'resource': 'all', 'pattern': '*'}");
        JsonNode rule = api.post("/rules", "{'principal': 'User:bob', 'pattern': 'a'}");
        api.post(
                "/topics/validate",
                "[{'name': 'a b'}, {'name': 'v', 'configs': {'retention.ms': '1d'}}]");
        api.post("/users/validate", "[{'name': 'new', 'password': 'p', 'role': 'reader'}]");
        api.post("/rules/validate", "[{'principal': 'User:bob', 'pattern': 'b'}]");
        getAll("/me", "/users", "/rules", "/rules/check?user=ann&operation=read&name=a", "/audit");
        api.call(200, "DELETE", "/rules/" + rule.path("id").asText(), "");
        api.call(200, "DELETE", "/users/ann", "");
    }

    private static void getAll(String... paths) {
        List.of(paths).forEach(api::get);
    }
}
