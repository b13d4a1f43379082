// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryClient.json;
import static io.mortise.tests.registry.RegistryClient.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Confluent's API, with the broker's users, rules and tenants. */
class RegistryApiTest {
    private static final String V1 =
            "{'type': 'record', 'name': 'R', 'fields': [{'name': 'a', 'type': 'int'}]}";
    private static final String V2 =
            "{'type': 'record', 'name': 'R', 'fields': [{'name': 'a', 'type': 'int', 'default': 0},"
                    + " {'name': 'b', 'type': 'int', 'default': 0}]}";
    private static final String V3 =
            "{'type': 'record', 'name': 'R', 'fields': [{'name': 'b', 'type': 'int'}]}";

    private static final String USERS =
            """
            users:
              - {name: root, password: root-secret, role: administrator}
              - {name: ann, password: ann-secret}
            rules:
              - {principal: "User:ann", pattern: orders, operation: read}
              - {principal: "User:ann", pattern: anns, operation: write}
            """;

    @TempDir private static Path folder;

    private static EmbeddedBroker broker;
    private static RegistryClient root;

    @BeforeAll
    static void start() throws Exception {
        broker =
                builder(folder.resolve("shared"), "")
                        .users(UsersFile.read("users.yaml", USERS))
                        .start();
        root = client(broker, "root:root-secret");
    }

    @AfterAll
    static void stop() throws Exception {
        root.close();
        broker.close();
    }

    private static EmbeddedBroker.Builder builder(Path data, String settings) {
        return EmbeddedBroker.builder(data)
                .plugins("storage-segment", "auth-builtin", "schema-registry")
                .config(
                        "plugins: {auth-builtin: {iterations: 10000}, schema-registry: {"
                                + settings
                                + "}}");
    }

    private static RegistryClient client(EmbeddedBroker of, String login) {
        return new RegistryClient(of.port("schema-registry"), login);
    }

    @Test
    void anEqualSchemaHasOneIdInAllSubjects() throws Exception {
        int id = root.register("one", V1, "");

        assertThat(root.register("one", V1.replace(" ", ""), "")).isEqualTo(id);
        assertThat(root.register("a%2Fb+c", V1, "'schemaType': 'AVRO', 'id': -1")).isEqualTo(id);
        assertThat(root.register("one", V1.replace("'int'", "'int', 'default': 1"), ""))
                .isNotEqualTo(id);
        root.answers("GET /subjects/one/versions", "[1, 2]");
        root.answers("GET /subjects?subjectPrefix=a/", "['a/b+c']");
        root.answers("GET /subjects/one/versions/1/schema", V1);
        assertThat(root.call("POST /subjects/one", schema(V1, "")).path("version").asInt())
                .isEqualTo(1);
        String guid = root.call("GET /schemas/ids/" + id).path("guid").asText();
        assertThat(json(root.call("GET /schemas/guids/" + guid).path("schema").asText()))
                .isEqualTo(json(V1));
        root.refuses("POST /subjects/one", schema(V3, ""), 40403);
        root.refuses("GET /subjects/one/versions/3", "", 40402);
        root.refuses("GET /subjects/one/versions/0", "", 42202);
        root.refuses("GET /subjects/none/versions", "", 40401);
        root.refuses("GET /schemas/ids/999999", "", 40403);
        root.refuses("GET /associations/resources/-/orders", "", 404);
    }

    @Test
    void requestsOfOtherRegistriesClientsAreUnderstood() throws Exception {
        String json = "'schemaType': 'JSON'";
        int id = root.register("members", "{'type': 'string', 'title': 'members'}", json);
        JsonNode found = root.call("GET /schemas/ids/" + id + "?includeSubjects=true");

        assertThat(found.path("subjects")).isEqualTo(json("['members']"));
        root.answers(
                "GET /schemas/guids/" + found.path("guid").asText() + "/ids",
                "[{'context': '.', 'id': " + id + "}]");
        String reordered = schema("{'title': 'members', 'type': 'string'}", json);
        assertThat(root.call("POST /subjects/members", reordered).path("id").asInt()).isEqualTo(id);
        assertThat(
                        root.send("GET /subjects", "", "Accept", "application/json")
                                .headers()
                                .firstValue("Content-Type"))
                .hasValue("application/json");
        root.refuses(
                "POST /subjects/members/versions", schema("{}", json + ", 'references': 1"), 42201);
        root.refuses("POST /compatibility/subjects/none/versions/1", schema(V1, ""), 40402);
        root.refuses("GET /schemas/ids/one", "", 404);
    }

    @Test
    void theLevelDecidesWhichVersionsMustAgree() throws Exception {
        root.register("levels", V1, "");
        root.register("levels", V2, "");
        String compare = "POST /compatibility/subjects/levels/versions";
        for (String level :
                new String[] {
                    "NONE",
                    "BACKWARD",
                    "FORWARD",
                    "FULL",
                    "BACKWARD_TRANSITIVE",
                    "FORWARD_TRANSITIVE",
                    "FULL_TRANSITIVE"
                }) {
            root.call("PUT /config/levels", "{'compatibility': '" + level + "'}");
            assertThat(root.call(compare, schema(V3, "")).path("is_compatible").asBoolean())
                    .as(level)
                    .isEqualTo(!level.endsWith("TRANSITIVE"));
        }

        assertThat(root.refuses("POST /subjects/levels/versions", schema(V3, ""), 409))
                .contains(
                        "cannot read version 1",
                        "READER_FIELD_MISSING_DEFAULT_VALUE",
                        "version 1 cannot read");
        assertThat(root.call(compare + "/1?verbose=true", schema(V3, "")).path("messages"))
                .hasSize(2);
        root.answers("DELETE /config/levels", "{'compatibilityLevel': 'FULL_TRANSITIVE'}");
        root.refuses("GET /config/levels", "", 40408);
        root.answers(
                "GET /config/levels?defaultToGlobal=true", "{'compatibilityLevel': 'BACKWARD'}");
        root.refuses("PUT /config/levels", "{'alias': 'other'}", 42203);
        root.refuses(
                "POST /subjects/levels/versions",
                schema("{'type': 'string'}", "'schemaType': 'JSON'"),
                409);
    }

    @Test
    void aNameInTwoReferencesMeansOneSchema() throws Exception {
        String proto = "'schemaType': 'PROTOBUF'";
        String common = "syntax = 'proto3'; message Old {}";
        root.register("common.proto", common, proto);
        root.register("common.proto", common + " message New {}", proto);
        root.register(
                "part.proto",
                "syntax = 'proto3'; import 'common.proto'; message Part { Old old = 1; }",
                proto + ", 'references': [" + reference("common.proto", 1) + "]");
        root.register("Twice", V1, "");
        root.register("Twice", V2, "");

        root.register(
                "whole",
                "syntax = 'proto3'; import 'part.proto'; import 'common.proto'; message Whole { New"
                        + " n = 1; }",
                proto
                        + ", 'references': [%s, %s]"
                                .formatted(
                                        reference("part.proto", 1), reference("common.proto", 2)));
        String both =
                "'references': [%s, %s]".formatted(reference("Twice", 1), reference("Twice", 2));
        assertThat(root.refuses("POST /subjects/ambiguous/versions", schema("['R']", both), 42201))
                .contains("'Twice' means both version 1");
    }

    private static String reference(String subject, int version) {
        return "{'name': '%1$s', 'subject': '%1$s', 'version': %2$d}".formatted(subject, version);
    }

    @Test
    void aSoftDeletionKeepsTheSchemaAndItsReferences() throws Exception {
        int base =
                root.register(
                        "base.proto",
                        "syntax = 'proto3'; message Base {}",
                        "'schemaType': 'PROTOBUF'");
        String user = "syntax = 'proto3'; import 'base.proto'; message User { Base base = 1; }";
        root.refuses(
                "POST /subjects/user/versions", schema(user, "'schemaType': 'PROTOBUF'"), 42201);
        int id =
                root.register(
                        "user",
                        user,
                        "'schemaType': 'PROTOBUF', 'references': [{'name': 'base.proto', 'subject':"
                                + " 'base.proto', 'version': -1}]");

        root.answers("GET /subjects/base.proto/versions/1/referencedby", "[" + id + "]");
        root.refuses("DELETE /subjects/base.proto", "", 42206);
        root.refuses("DELETE /subjects/user?permanent=true", "", 40405);
        root.refuses("DELETE /subjects/user/versions/1?permanent=true", "", 40407);
        root.answers("DELETE /subjects/user/versions/latest", "1");
        root.refuses("DELETE /subjects/user/versions/1", "", 40406);
        root.refuses("DELETE /subjects/user", "", 40404);
        root.refuses("GET /subjects/user/versions", "", 40401);
        root.answers("DELETE /subjects/base.proto", "[1]");
        root.refuses("DELETE /subjects/base.proto?permanent=true", "", 42206);
        assertThat(
                        root.call("GET /schemas/ids/" + id + "?format=serialized")
                                .path("schema")
                                .asText())
                .isBase64();

        root.answers("DELETE /subjects/user?permanent=true", "[1]");
        root.answers("DELETE /subjects/base.proto?permanent=true", "[1]");
        root.refuses("GET /schemas/ids/" + base, "", 40403);
        assertThat(root.register("user", "'bytes'", "")).isGreaterThan(id);
    }

    @Test
    void anImportKeepsIdsAndRefusesConflicts() throws Exception {
        String register = "POST /subjects/moved/versions";
        root.refuses(register, schema("'float'", "'id': 7000"), 42205);
        root.call("PUT /mode/moved", "{'mode': 'IMPORT'}");

        assertThat(root.register("moved", "'float'", "'id': 7000, 'version': 5")).isEqualTo(7000);
        assertThat(root.register("moved", "'float'", "'id': 7000, 'version': 5")).isEqualTo(7000);
        assertThat(root.register("moved", "'boolean'", "'id': 6000, 'version': 2")).isEqualTo(6000);
        root.refuses(register, schema("'double'", "'id': 7000, 'version': 6"), 42205);
        root.refuses(register, schema("'double'", "'id': 7001, 'version': 5"), 42205);
        root.refuses(register, schema("'double'", ""), 42205);
        root.call("PUT /mode/moved", "{'mode': 'READONLY'}");
        root.refuses("DELETE /subjects/moved", "", 42205);
        assertThat(root.register("moved", "'float'", "")).isEqualTo(7000);
        root.call("DELETE /mode/moved");
        assertThat(root.register("moved", "'double'", "")).isGreaterThan(7000);
        root.answers("GET /subjects/moved/versions", "[2, 5, 6]");
    }

    @Test
    void rightsAreThoseOfTheTopic() throws Exception {
        int shared = root.register("common", "{'type': 'fixed', 'name': 'F', 'size': 1}", "");
        int order =
                root.register(
                        "orders-value",
                        "['null', 'F']",
                        "'references': [{'name': 'F', 'subject': 'common', 'version': 1}]");
        int secret =
                root.register("secrets-value", "{'type': 'fixed', 'name': 'S', 'size': 1}", "");
        try (var ann = client(broker, "ann:ann-secret");
                var wrong = client(broker, "ann:wrong");
                var anonymous = client(broker, "")) {
            ann.answers("GET /subjects", "['orders-value']");
            ann.call("GET /schemas/ids/" + order);
            ann.call("GET /schemas/ids/" + shared);
            ann.call("GET /subjects/common/versions/1");
            ann.refuses("GET /schemas/ids/" + secret, "", 40301);
            ann.refuses("GET /subjects/secrets-value/versions/1", "", 40301);
            ann.refuses("POST /subjects/orders-value/versions", schema(V1, ""), 40301);
            ann.refuses("DELETE /subjects/orders-value", "", 40301);
            ann.refuses("PUT /config", "{'compatibility': 'NONE'}", 40301);
            ann.refuses(
                    "POST /subjects/anns-key/versions",
                    schema(
                            "['null', 'S']",
                            "'references': [{'name': 'S', 'subject': 'secrets-value', 'version':"
                                    + " 1}]"),
                    40301);
            ann.register("anns-key", V1, "");
            wrong.refuses("GET /subjects", "", 401);
            assertThat(anonymous.send("GET /schemas/ids/" + order, "").statusCode()).isIn(401, 403);
        }
        assertThat(mortise(folder.resolve("shared"), "audit"))
                .contains("RegisterSchema", "subject anns-key", "DeleteSubject");
        assertThat(root.send("GET /subjects", "", "Origin", "http://page.example").statusCode())
                .isEqualTo(403);
    }

    @Test
    void invalidAndOversizedSchemasAreRefused() throws Exception {
        String register = "POST /subjects/bad/versions";
        root.refuses(register, "{'schema'", 400);
        root.refuses(register, "{}", 42201);
        root.refuses(register, schema("{'type': 'recrod'}", ""), 42201);
        root.refuses(
                register, schema("'int'", "'ruleSet': {'domainRules': [{'name': 'r'}]}"), 42201);
        root.refuses(register, schema("{'type': 'strnig'}", "'schemaType': 'JSON'"), 42201);
        root.refuses(
                register,
                schema(
                        "{'$ref': 'http://127.0.0.1:%d/'}"
                                .formatted(broker.port("schema-registry")),
                        "'schemaType': 'JSON'"),
                42201);
        root.refuses(
                register,
                schema("{'items':".repeat(300) + "{}" + "}".repeat(300), "'schemaType': 'JSON'"),
                42201);
        root.refuses("POST /subjects/:.other:bad/versions", schema("'int'", ""), 42208);
        root.refuses("GET /subjects/bad/versions", "", 40401);
    }

    @Test
    void aRestoreKeepsSchemasAndIssuesNoLostIdAgain() throws Exception {
        Path data = folder.resolve("lost");
        String backup = folder.resolve("backup").toString();
        int kept;
        int lost;
        try (var first = builder(data, "maxBytesPerTenant: 10000").start();
                var client = client(first, "")) {
            kept = client.register("s", "'int'", "");
            mortise(data, "backup", "create", backup);
            lost = client.register("s", "'long'", "");
            client.refuses(
                    "POST /subjects/t/versions",
                    schema("{'type': 'int', 'note': '" + "x".repeat(5_000) + "'}", ""),
                    42209);
        }
        Path restored = folder.resolve("restored");
        builder(restored, "").restore(Path.of(backup));
        try (var second = builder(restored, "").start();
                var client = client(second, "")) {
            client.answers("GET /schemas/ids/" + kept + "/schema", "'int'");
            assertThat(client.register("s", "'double'", "")).isGreaterThan(lost);
        }
    }

    @Test
    void aTenantHasItsOwnSchemasUntilItIsDeleted() throws Exception {
        Path data = folder.resolve("shared");
        for (int life = 0; life < 2; life++) {
            mortise(data, "tenant", "create", "acme");
            String said =
                    mortise(
                            data,
                            "user",
                            "put",
                            "bob@acme",
                            "--tenant",
                            "acme",
                            "--generate",
                            "--role",
                            "administrator");
            String secret =
                    Stream.of(said.split("\\s+"))
                            .max(Comparator.comparingInt(String::length))
                            .orElseThrow();
            try (var bob = client(broker, "bob@acme:" + secret)) {
                bob.answers("GET /subjects", "[]");
                bob.register("of-acme", V1, "");
            }
            root.refuses("GET /subjects/of-acme/versions", "", 40401);
            mortise(data, "user", "delete", "bob@acme", "--tenant", "acme");
            mortise(data, "tenant", "delete", "acme", "--force");
        }
    }

    private static String mortise(Path data, String... words) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        String[] all =
                Stream.concat(Stream.of(words), Stream.of("--data", data.toString()))
                        .toArray(String[]::new);
        assertThat(io.mortise.cli.Main.run(out, out, all)).as(said.toString()).isZero();
        return said.toString();
    }
}
