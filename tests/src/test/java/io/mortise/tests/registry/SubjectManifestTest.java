// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryBroker.ORDER;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.config.UsersFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Manifests and backups keep subjects with their ids. */
@Tag("system")
class SubjectManifestTest {
    private static final List<String> STATE =
            List.of(
                    "GET /schemas?deleted=true",
                    "GET /config",
                    "GET /config/order",
                    "GET /config/empty");

    @TempDir private Path folder;

    private static void fill(RegistryClient registry) throws Exception {
        registry.call("PUT /config", "{'compatibility': 'NONE'}");
        registry.register("order", ORDER, "'metadata': {'properties': {'n': '010', 'on': 'true'}}");
        registry.register(
                "cart",
                "{'type': 'record', 'name': 'C', 'doc': 'é ${a}', 'fields': [{'name': 'o', 'type':"
                        + " 'O'}]}",
                "'references': [{'name': 'O', 'subject': 'order', 'version': 1}]");
        registry.register("mixed", "{'type': 'object'}", "'schemaType': 'JSON'");
        registry.register(
                "mixed", "syntax = 'proto3';\nmessage M {}\n", "'schemaType': 'PROTOBUF'");
        registry.call("DELETE /subjects/mixed/versions/1");
        registry.call("PUT /config/order", "{'compatibility': 'FULL', 'normalize': true}");
        registry.call("PUT /config/empty", "{'compatibility': 'FORWARD'}");
    }

    private static void assertSameSchemas(RegistryBroker copy, RegistryBroker original)
            throws Exception {
        for (String request : STATE) {
            assertThat(copy.registry().call(request)).isEqualTo(original.registry().call(request));
        }
    }

    private Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "manifest", ".yaml"), text);
    }

    private Path subject(String name, int id, String type) throws IOException {
        return file(
                "subjects: [{name: %s, versions: [{version: 1, id: %d, schema: '\"%s\"'}]}]"
                        .formatted(name, id, type));
    }

    @Test
    void anExportSetsUpAnotherBrokerWithTheSameIds() throws Exception {
        try (var old = RegistryBroker.start(folder.resolve("old"));
                var here = RegistryBroker.start(folder.resolve("here"))) {
            assertThat(old.run(0, "export")).doesNotContain("subjects");
            fill(old.registry());
            Path exported = file(old.run(0, "export").replaceAll("(?m)^warning: .*\n", ""));

            assertThat(here.run(1, "diff " + exported))
                    .contains("+ subject cart (version 1 with id 2)", "~ subject __GLOBAL");
            here.registry().answers("GET /subjects", "[]");
            here.run(0, "apply " + exported);

            assertSameSchemas(here, old);
            here.run(0, "diff " + exported);
            old.run(0, "diff " + exported);
            assertThat(here.run(0, "export --prefix mix"))
                    .contains("mixed")
                    .doesNotContain("cart", "__GLOBAL");

            assertThat(
                            here.run(
                                    2,
                                    "apply "
                                            + subject("free", 50, "int")
                                            + " "
                                            + subject("taken", 1, "long")))
                    .contains("Another schema has that id");
            assertThat(here.run(2, "apply " + subject("order", 51, "int")))
                    .contains("has another schema");
            assertThat(here.run(2, "apply " + subject("bad", 52, "nothing")))
                    .contains("Invalid schema");
            assertThat(here.run(2, "apply " + file("subjects: [{name: a, versions: [{id: 1}]}]")))
                    .contains("subjects[0].versions[0]", "'schema' is missing");
            here.run(0, "apply --prune --delete-data " + file("subjects: []"));
            assertSameSchemas(here, old);

            here.registry().call("PUT /mode/order", "{'mode': 'READONLY'}");
            assertThat(here.run(1, "export")).contains("the modes of the schema registry");
            here.broker().plugins().stop("schema-registry");
            assertThat(here.run(1, "export")).contains("subjects: ", "is not running");
            assertThat(here.run(0, "export --allow-omissions"))
                    .contains("subjects are not exported");
        }
    }

    @Test
    void aUserNeedsTheRightsOfTheRegistry() throws Exception {
        String users =
                """
                users:
                  - {name: root, password: root-secret, role: administrator}
                  - {name: ann, password: ann-secret}
                rules:
                  - {principal: "User:ann", pattern: anns, operation: write}
                """;
        var builder =
                RegistryBroker.builder(folder.resolve("data"), "auth-builtin", "admin-http")
                        .users(UsersFile.read("users.yaml", users))
                        .config("plugins: {auth-builtin: {iterations: 10000}}");
        try (var here = RegistryBroker.start(folder.resolve("data"), builder, "root:root-secret");
                var ann = new RegistryClient(here.broker().port("admin"), "ann:ann-secret")) {
            fill(here.registry());
            here.registry().register("anns-value", "'int'", "");
            String added =
                    "[{'name': 'anns-key', 'versions': [{'version': 1, 'id': 50, 'schemaType':"
                            + " 'json', 'schema': '{}'}]}]";

            assertThat(ann.call("GET /api/v1/subjects").path("subjects"))
                    .extracting(it -> it.path("name").asText())
                    .containsExactly("anns-value");
            assertThat(ann.call("GET /api/v1/schemas").path("subjects"))
                    .extracting(it -> it.path("name").asText())
                    .containsExactly("anns-value");
            assertThat(ann.send("GET /api/v1/schemas/order", "").statusCode()).isEqualTo(403);
            Map<String, String> refused =
                    Map.of(
                            "/subjects " + added,
                            "alter_configs the cluster",
                            "/subjects [{'name': 'anns-value', 'compatibility': 'full'}]",
                            "alter_configs the topic",
                            "/subjects [{'name': 'order'}]",
                            "describe the topic",
                            "/schemas/order/compare {'from': 1, 'to': 1}",
                            "describe the topic",
                            "/schemas/import {'url': '" + here.url() + "'}",
                            "alter the cluster");
            for (var each : refused.entrySet()) {
                String[] request = each.getKey().split(" ", 2);
                var response =
                        ann.send(
                                "POST /api/v1" + request[0],
                                request[1],
                                "Content-Type",
                                "application/json");
                assertThat(response.statusCode()).as(response.body()).isEqualTo(403);
                assertThat(response.body()).contains(each.getValue());
            }
        }
    }

    @Test
    void aBackupHasVersionsReferencesAndConfigs() throws Exception {
        Path backup = folder.resolve("backup");
        Path restored = folder.resolve("restored");
        try (var old = RegistryBroker.start(folder.resolve("old"))) {
            fill(old.registry());
            old.run(0, "backup create " + backup);
            RegistryBroker.builder(restored).restore(backup);
            try (var here = RegistryBroker.start(restored)) {
                assertSameSchemas(here, old);
            }
        }
    }
}
