// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A link acts for its author, who needs the rights to all that it changes. */
@Tag("system")
class LinkRightsTest {
    private static final List<String> RIGHTS =
            List.of(
                    "write topic orders",
                    "create topic orders",
                    "alter topic orders",
                    "alter_configs topic orders",
                    "read group billing");

    @TempDir private Path data;

    @Test
    void theAuthorNeedsEachRightToTheTopicsAndGroups() throws Exception {
        try (var api = new LiveApi(data)) {
            api.upload(
                    200,
                    "/plugins?file=sink.jar",
                    OpenApiTest.sink("1.0.0").source("made.Sink", OpenApiTest.SINK).bytes());
            for (int i = 0; i < RIGHTS.size(); i++) {
                List<String> others = new ArrayList<>(RIGHTS);
                others.remove(i);
                api.call(
                        author(api, "lacks-" + i, others),
                        403,
                        "POST",
                        "/connectors",
                        link("billing"));
            }
            List<String> more = new ArrayList<>(RIGHTS);
            String author = author(api, "author", more);
            more.add("read group *");
            JsonNode refused =
                    api.call(
                            author(api, "reader", more), 403, "POST", "/connectors", link("bill*"));
            assertThat(refused.path("message").asText()).contains("name them one by one");

            api.call(author, 200, "POST", "/connectors", link("billing"));
            api.call(author, 403, "PATCH", "/connectors/l", "{'settings': {'groups': 'other'}}");
            api.call(author, 403, "PATCH", "/connectors/l", "{'settings': {'trusted': 'true'}}");
            String registry =
                    "{'settings': {'registry': 'http://127.0.0.1:%d'}}".formatted(FreePorts.next());
            api.call(author, 403, "PATCH", "/connectors/l", registry);

            String operator = author(api, "operator", List.of());
            for (String action : List.of("check", "verification", "promote", "revert")) {
                api.call(operator, 403, "POST", "/connectors/l/" + action, "{}");
            }
            api.call(author, 200, "POST", "/connectors/l/verification", "{}");
            api.call(author, 404, "POST", "/connectors/l/promote", "{}");
            // Copying back also reads the topics.
            api.call(author, 403, "POST", "/connectors/l/promote", "{'reverse': true}");
            api.call(author, 403, "POST", "/connectors/l/revert", "{}");
        }
    }

    private static String author(LiveApi api, String name, List<String> rights) {
        return api.user(
                name,
                Stream.concat(rights.stream(), Stream.of("all connector l"))
                        .toArray(String[]::new));
    }

    private static String link(String groups) {
        return "{'name': 'l', 'plugin': 'sink', 'topics': ['orders'], 'settings': {'type': 'link',"
                + " 'groups': '%s'}}".formatted(groups);
    }
}
