// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.TestTools;

import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A Trino of one node, with only the catalog {@code memory}. */
final class TrinoSystem extends HttpApiSystem {
    TrinoSystem(Path parent) throws Exception {
        super(parent.resolve("trino"));
        Path home = TestTools.file(TestTools.servers().resolve("trino-server/opt/trino-server"));
        Path plugins = Files.createDirectories(folder.resolve("plugin"));
        Files.createSymbolicLink(plugins.resolve("memory"), home.resolve("plugin/memory"));
        Path catalogs = Files.createDirectories(folder.resolve("etc/catalog"));
        Files.writeString(catalogs.resolve("memory.properties"), "connector.name=memory\n");
        Files.writeString(
                folder.resolve("etc/config.properties"),
                """
                node.environment=test
                node.internal-address=127.0.0.1
                node.bind-ip=127.0.0.1
                http-server.http.port=%d
                http-server.log.enabled=false
                discovery.uri=http://127.0.0.1:%1$d
                """
                        .formatted(port()));
        start(
                List.of(
                        TestTools.program("java", "trino-server").toString(),
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.attach.allowAttachSelf=true",
                        "-Dconfig=etc/config.properties",
                        "-cp",
                        home + "/lib/*",
                        "io.trino.server.TrinoServer"));
        awaitWorker();
    }

    private void awaitWorker() throws Exception {
        for (Instant deadline = CrashRun.deadline(); ; Thread.sleep(1_000)) {
            try {
                query("CREATE TABLE IF NOT EXISTS memory.default.ready AS SELECT 1 AS n");
                return;
            } catch (IOException starting) {
                if (Instant.now().isAfter(deadline)) {
                    close();
                    throw starting;
                }
            }
        }
    }

    @Override
    public void prepareSink(String place) throws Exception {
        query(
                "CREATE TABLE memory.default."
                        + place
                        + " (id BIGINT, price DECIMAL(18, 4), due TIMESTAMP(4), text"
                        + " VARCHAR(1100))");
    }

    @Override
    public List<String> read(String place) throws Exception {
        List<String> rows = new ArrayList<>();
        for (JsonNode row :
                query(
                        "SELECT id, price, CAST(due AS VARCHAR), text FROM memory.default."
                                + place)) {
            rows.add(
                    JSON.createObjectNode()
                            .put("id", row.required(0).asLong())
                            .put(
                                    "price",
                                    row.required(1).isNull()
                                            ? null
                                            : new BigDecimal(row.required(1).asText()))
                            .put("due", row.required(2).textValue())
                            .put("text", row.required(3).asText())
                            .toString());
        }
        return rows;
    }

    private List<JsonNode> query(String sql) throws IOException, InterruptedException {
        List<JsonNode> rows = new ArrayList<>();
        JsonNode page =
                JSON.readTree(request("POST", "/v1/statement", sql, "X-Trino-User", "shop"));
        while (true) {
            if (page.has("error")) {
                throw new IOException(page.at("/error/message").asText());
            }
            page.path("data").forEach(rows::add);
            if (!page.has("nextUri")) {
                return rows;
            }
            page =
                    JSON.readTree(
                            request(
                                    "GET",
                                    URI.create(page.path("nextUri").asText()).getRawPath(),
                                    ""));
        }
    }
}
