// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

class TableAccessTest {
    private static final String USER =
            "Basic " + Base64.getEncoder().encodeToString("ann:ann".getBytes(UTF_8));
    private static final String DEFINITION =
            "{'name': 'p', 'plugin': 'sink', 'topics': ['in'], 'settings': {'table': '%s'}}";

    @Test
    void aTableNeedsTheRightToReadAndCountsAsAReader(@TempDir Path data) throws Exception {
        try (var api = new LiveApi(data)) {
            api.upload(200, "/plugins?file=sink.jar", FleetProcessor.bundle());
            for (String topic : List.of("devices", "salaries")) {
                api.command(0, "topic", "create", topic);
                api.command(0, "topic", "config", topic, "--set", "cleanup.policy=compact");
            }
            api.call(200, "PUT", "/users/ann", "{'password': 'ann'}");
            allow(api, "connector", "*", "all");
            allow(api, "topic", "in", "read");
            allow(api, "topic", "devices", "read");
            allow(api, "topic", "out", "write");

            for (String path : List.of("/connectors", "/connectors/validate", "/connectors/try")) {
                assertRefused(api, "POST", path, DEFINITION.formatted("salaries"));
            }
            api.call(USER, 200, "POST", "/connectors", DEFINITION.formatted("devices"));
            String update = "{'settings': {'table': 'salaries'}}";
            assertRefused(api, "PATCH", "/connectors/p", update);
            api.call(200, "PATCH", "/connectors/p", update);
            assertRefused(api, "POST", "/connectors/p/try", "{}");

            api.post("/connectors/p/pause", "");
            assertThat(api.get("/topics/devices/consumers").path("consumers")).isEmpty();
            assertThat(api.get("/topics/salaries/consumers").at("/consumers/0/name").asText())
                    .isEqualTo("p");
            assertThat(api.refused(409, "DELETE", "/topics/salaries", ""))
                    .contains("connector 'p' (as a table)");
        }
    }

    private static void assertRefused(LiveApi api, String method, String path, String body) {
        assertThat(api.call(USER, 403, method, path, body).path("message").asText())
                .contains("read the topic 'salaries'");
    }

    private static void allow(LiveApi api, String resource, String pattern, String operation) {
        api.post(
                "/rules",
                "{'principal': 'User:ann', 'resource': '%s', 'pattern': '%s', 'operation': '%s'}"
                        .formatted(resource, pattern, operation));
    }
}
