// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryBroker.ORDER;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.listener.Certificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The command {@code schema import} and links copy another registry with its ids. */
@Tag("system")
class SchemaImportTest {
    private static final String CART =
            "{'type': 'record', 'name': 'C', 'fields': [{'name': 'order', 'type': 'O'}]}";
    private static final String REFERENCE =
            "'references': [{'name': 'O', 'subject': 'order/é', 'version': 1}]";
    private static final String ORDER_PATH = "order%2F%C3%A9";
    private static final String ALL = "GET /schemas?deleted=true";

    @TempDir private Path folder;

    private RegistryBroker start(String name, String... plugins) throws Exception {
        return RegistryBroker.start(folder.resolve(name), plugins);
    }

    @Test
    void copiesEverythingAndThenOnlyWhatIsNew() throws Exception {
        try (var old = start("old");
                var here = start("here")) {
            RegistryClient source = old.registry();
            source.call("PUT /config", "{'compatibility': 'NONE'}");
            source.register(ORDER_PATH, ORDER, "'metadata': {'properties': {'team': 'shop'}}");
            source.register("cart", CART, REFERENCE);
            source.call("DELETE /subjects/cart");
            source.call("DELETE /subjects/" + ORDER_PATH);
            source.register("gaps", "'int'", "");
            source.register("gaps", "{'type': 'object'}", "'schemaType': 'JSON'");
            source.register("gaps", "syntax = 'proto3'; message M {}", "'schemaType': 'PROTOBUF'");
            source.call("DELETE /subjects/gaps/versions/1");
            source.call("DELETE /subjects/gaps/versions/1?permanent=true");
            source.call("PUT /config/gaps", "{'compatibility': 'FULL', 'normalize': true}");
            String command = "schema import --from " + old.url();

            assertThat(here.run(0, command + " --dry-run")).contains("4 versions added");
            here.registry().answers(ALL, "[]");
            assertThat(here.run(0, command)).contains("3 subjects read: 4 versions added");
            for (String request : List.of(ALL, "GET /config", "GET /config/gaps")) {
                assertThat(here.registry().call(request)).isEqualTo(source.call(request));
            }
            assertThat(here.run(0, command))
                    .contains("0 versions added, 0 soft-deleted, 0 configs");

            int local = here.registry().register("local", "'boolean'", "");
            assertThat(source.register("later", "'long'", "")).isLessThan(local);
            source.call("DELETE /subjects/gaps/versions/3");
            assertThat(here.run(0, command)).contains("1 versions added, 1 soft-deleted");
            here.registry().call("DELETE /subjects/local");
            here.registry().call("DELETE /subjects/local?permanent=true");
            assertThat(here.registry().call(ALL)).isEqualTo(source.call(ALL));
        }
    }

    @Test
    void aConflictLeavesItsSubjectAndItsReferrersAsTheyAre() throws Exception {
        try (var old = start("old");
                var here = start("here")) {
            RegistryClient source = old.registry();
            source.call("PUT /config/" + ORDER_PATH, "{'compatibility': 'NONE'}");
            source.register("free", "'long'", "");
            source.register(ORDER_PATH, ORDER, "");
            int taken = source.register(ORDER_PATH, "'int'", "");
            source.register("cart", CART, REFERENCE);
            here.registry().call("PUT /mode", "{'mode': 'IMPORT'}");
            here.registry().register("mine", "'double'", "'id': " + taken);

            assertThat(here.run(1, "schema import --from " + old.url()))
                    .contains("1 versions added")
                    .contains("subject 'order/é' is not copied: version 2 with id " + taken)
                    .contains("subject 'cart' is not copied");

            here.registry().answers("GET /subjects?deleted=true", "['free', 'mine']");
            here.registry().answers("GET /schemas/ids/" + taken + "/schema", "'double'");
            here.registry().refuses("GET /schemas/ids/" + (taken - 1), "", 40403);
            here.registry().refuses("GET /config/" + ORDER_PATH, "", 40408);

            here.registry().call("DELETE /subjects/mine");
            here.registry().call("DELETE /subjects/mine?permanent=true");
            here.run(0, "schema import --from " + old.url());
            assertThat(here.registry().call(ALL)).isEqualTo(source.call(ALL));
        }
    }

    @Test
    void logsInWithAPasswordOverTls() throws Exception {
        new Certificates(folder).issue("server", Certificates.EC, 1);
        int port = FreePorts.next();
        String users = "users: [{name: root, password: root-secret, role: administrator}]";
        var builder =
                RegistryBroker.builder(folder.resolve("old"), "auth-builtin")
                        .users(UsersFile.read("users.yaml", users))
                        .config(
                                """
                                plugins: {auth-builtin: {iterations: 10000}}
                                listeners:
                                  secure:
                                    protocol: schema-registry
                                    port: %d
                                    tls: {certificate: '%2$s/server.crt', key: '%2$s/server.key'}
                                """
                                        .formatted(port, folder));
        try (var old = RegistryBroker.start(folder.resolve("old"), builder, "root:root-secret");
                var here = start("here")) {
            old.registry().register("s", ORDER, "");
            String untrusted = "schema import --from-user root --from https://127.0.0.1:" + port;
            String command = untrusted + " --from-ca " + folder.resolve("ca.crt");
            var right = Map.of("SCHEMA_REGISTRY_PASSWORD", "root-secret");

            assertThat(here.run(1, untrusted, right)).contains("SSLHandshakeException");
            assertThat(here.run(1, command, Map.of("SCHEMA_REGISTRY_PASSWORD", "wrong")))
                    .contains("HTTP 401");
            assertThat(here.run(0, command, right)).contains("1 versions added");
            assertThat(here.run(0, "audit"))
                    .contains("/schemas/import")
                    .doesNotContain("root-secret");
        }
    }

    @Test
    void sendsATokenAndFollowsNoRedirect() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String path = exchange.getRequestURI().getPath();
                        requests.add(exchange.getRequestHeaders().getFirst("Authorization"));
                        exchange.getResponseHeaders().add("Location", "/hidden-path/subjects");
                        exchange.sendResponseHeaders(path.startsWith("/moved") ? 302 : 200, 0);
                        String body = path.endsWith("/subjects") ? "[]" : "{}";
                        exchange.getResponseBody().write(body.getBytes(UTF_8));
                    }
                });
        server.start();
        try (var here = start("here")) {
            String command =
                    "schema import --from http://127.0.0.1:" + server.getAddress().getPort();
            var token = Map.of("SCHEMA_REGISTRY_TOKEN", "the-token");

            assertThat(here.run(1, command + "/moved", token)).contains("HTTP 302");
            assertThat(requests).containsExactly("Bearer the-token");
            here.run(0, command + "/hidden-path", token);
            assertThat(here.run(0, "audit")).doesNotContain("the-token", "hidden-path");
            assertThat(here.run(1, command.replace("//", "//ann:her-secret@")))
                    .contains("without a login")
                    .doesNotContain("her-secret");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aLinkCopiesEachSchemaBeforeItsRecordsAndTheRestAtThePromotion() throws Exception {
        try (var old = start("old", "protocol-kafka");
                var here = start("here", "protocol-kafka", "connector-copy")) {
            RegistryClient source = old.registry();
            source.register("unused", "'int'", "");
            link(old, here);
            Await.until("the first pass", () -> here.registry().has("unused"));
            here.run(0, "topic create decoded --partitions 1");
            // This processor fails for a record whose schema is missing.
            here.post(
                    "/connectors",
                    "{'name': 'decode', 'plugin': 'connector-copy', 'topics': ['carts'],"
                        + " 'settings': {'output.topic': 'decoded', 'value.format': 'registry'}}");

            source.register(ORDER_PATH, ORDER, "");
            old.publish("carts", source.register("carts-value", CART, REFERENCE), 2, 'x');
            List<String> expected = List.of("{\"order\":{\"item\":\"x\"}}");
            Await.until("the decoded record", () -> here.values("decoded").equals(expected));
            assertThat(here.values("carts")).isEqualTo(expected);

            here.run(0, "connector delete decode");
            old.publish("carts", 999, 1);
            Await.until("a record without a schema", () -> here.values("carts").size() == 2);

            here.registry().register("both", "'long'", "");
            source.register("both", "'double'", "");
            assertThat(here.run(1, "link promote old")).contains("subject 'both' is not copied");
            here.registry().call("DELETE /subjects/both");
            here.registry().call("DELETE /subjects/both?permanent=true");
            source.register("last", "'float'", "");
            here.run(0, "link promote old");
            assertThat(here.registry().call(ALL)).isEqualTo(source.call(ALL));
        }
    }

    private void link(RegistryBroker old, RegistryBroker here) throws Exception {
        here.install("connector-kafka");
        old.run(0, "topic create carts --partitions 1");
        Path config = folder.resolve("old.yaml");
        Files.writeString(
                config,
                """
                bootstrap.servers: 127.0.0.1:%d
                source.topics: carts
                source.trusted: false
                schema.registry.url: %s
                """
                        .formatted(old.broker().port("kafka"), old.url()));
        here.run(0, "link create old --config " + config);
    }

    private static void awaitStatus(RegistryBroker here, String text) {
        Await.until(text, () -> here.run(0, "connector status old").contains(text));
    }

    @Test
    void aLinkCopiesNoRecordInEitherDirectionThatWouldBeMisread() throws Exception {
        try (var old = start("old", "protocol-kafka");
                var here = start("here", "protocol-kafka")) {
            int id = old.registry().register("carts-value", ORDER, "");
            assertThat(here.registry().register("carts-value", ORDER.replace("item", "other"), ""))
                    .isEqualTo(id);
            link(old, here);
            old.publish("carts", id, 2, 'x');

            awaitStatus(here, "another schema here than in the source");
            assertThat(here.values("carts")).isEmpty();
            here.registry().call("DELETE /subjects/carts-value");
            here.registry().call("DELETE /subjects/carts-value?permanent=true");
            Await.until(
                    "the record", () -> here.values("carts").equals(List.of("{\"item\":\"x\"}")));
            Await.until("the audit", () -> here.run(0, "audit").contains("CopySchemas"));

            here.run(0, "link promote old --reverse");
            here.publish("carts", id, 2, 'y');
            Await.until("a record with a copied id", () -> old.values("carts").size() == 2);
            here.registry().call("PUT /config/carts-value", "{'compatibility': 'NONE'}");
            int added = here.registry().register("carts-value", "'int'", "");
            here.publish("carts", added, 14);

            awaitStatus(here, "lacks the id " + added);
            assertThat(here.run(1, "link revert old --force")).contains("lacks the id " + added);
            assertThat(old.values("carts")).hasSize(2);
            old.run(0, "schema import --from " + here.url());
            Await.until("the held record", () -> old.values("carts").size() == 3);
            assertThat(old.values("carts").getLast()).isEqualTo("7");
        }
    }

    @Test
    void theIdsOfARefusedSubjectAreNotIssuedHere() throws Exception {
        try (var old = start("old");
                var here = start("here")) {
            old.registry().call("PUT /mode", "{'mode': 'IMPORT'}");
            old.registry().register("both", "'int'", "'id': 2");
            here.registry().register("both", "'long'", "");

            here.run(1, "schema import --from " + old.url());

            assertThat(here.registry().register("next", "'double'", "")).isGreaterThan(1_000_000);
        }
    }

    @Test
    @Tag("deep")
    void copiesApicurioRegistry() throws Exception {
        int port = FreePorts.next();
        List<String> command =
                List.of(
                        "env",
                        "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                        TestTools.program("apicurio-registry", "apicurio-registry").toString(),
                        "-Dquarkus.oidc.tenant-enabled=false",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + port);
        String api = "/apis/ccompat/v6";
        try (var _ = ServerProcess.start(folder, port, command);
                var source = new RegistryClient(port, "");
                var here = start("here")) {
            int first =
                    register(
                            source,
                            "orders-value",
                            "{'type': 'record', 'name': 'O', 'fields': []}",
                            "AVRO");
            int second = register(source, "orders-value", ORDER, "AVRO");
            int json =
                    register(
                            source,
                            "readings",
                            "{'$schema': 'http://json-schema.org/draft-07/schema#'}",
                            "JSON");
            int proto =
                    register(
                            source,
                            "lines",
                            "syntax = 'proto3'; message L { int32 n = 1; }",
                            "PROTOBUF");
            source.call("PUT " + api + "/config/readings", "{'compatibility': 'FORWARD'}");
            String importing = "schema import --from http://127.0.0.1:" + port + api;

            assertThat(here.run(0, importing)).contains("3 subjects read: 4 versions added");

            assertThat(
                            here.registry()
                                    .call(ALL)
                                    .valueStream()
                                    .map(
                                            it ->
                                                    "%s %s %s %s"
                                                            .formatted(
                                                                    it.path("subject").asText(),
                                                                    it.get("version"),
                                                                    it.get("id"),
                                                                    it.path("schemaType")
                                                                            .asText("AVRO"))))
                    .containsExactly(
                            "lines 1 " + proto + " PROTOBUF",
                            "orders-value 1 " + first + " AVRO",
                            "orders-value 2 " + second + " AVRO",
                            "readings 1 " + json + " JSON");
            here.registry().answers("GET /config/readings", "{'compatibilityLevel': 'FORWARD'}");
            here.run(0, "topic create orders --partitions 1");
            here.publish("orders", second, 2, 'x');
            assertThat(here.values("orders")).containsExactly("{\"item\":\"x\"}");
            assertThat(here.run(0, importing)).contains("0 versions added");
        }
    }

    private static int register(RegistryClient apicurio, String subject, String text, String type)
            throws Exception {
        return apicurio.call(
                        "POST /apis/ccompat/v6/subjects/" + subject + "/versions",
                        RegistryClient.schema(text, "'schemaType': '" + type + "'"))
                .path("id")
                .asInt();
    }
}
