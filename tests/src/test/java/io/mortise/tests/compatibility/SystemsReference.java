// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists each system that a shipped plugin or an entry of the catalogue reaches, once. */
final class SystemsReference {
    private static final String SHIPPED = "tests/src/test/resources/shipped-systems.yaml";
    private static final String CATALOG =
            "modules/connectors/src/main/resources/io/mortise/kernel/connector/install/catalog.json";
    private static final String TESTED = "tested";

    private final Map<String, List<String>> rows = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    SystemsReference(Path root) throws IOException {
        Map<String, List<String>> shipped =
                new Yaml().load(Files.readString(root.resolve(SHIPPED)));
        shipped.forEach(
                (system, facts) -> {
                    String page = "[shipped](../connectors/" + facts.get(0) + ".md)";
                    String server = facts.get(2);
                    String verification =
                            server.isEmpty() ? "no test with a server" : TESTED + " with " + server;
                    rows.put(system, List.of(system, facts.get(1), page, verification));
                });
        for (JsonNode entry :
                new ObjectMapper().readTree(root.resolve(CATALOG).toFile()).path("entries")) {
            String system = entry.path("system").asText();
            rows.putIfAbsent(
                    system,
                    List.of(
                            system,
                            String.join(" and ", entry.findValuesAsText("direction")),
                            ReferencePage.code(entry.path("name").asText()),
                            entry.path("verification").asText()));
        }
    }

    /** Returns the two numbers, as the README states them. */
    String numbers() {
        long tested = rows.values().stream().filter(it -> it.getLast().startsWith(TESTED)).count();
        return "%d systems, %d of them tested".formatted(rows.size(), tested);
    }

    ReferencePage page() {
        var page =
                new ReferencePage(
                        "Systems",
                        "the catalogue and the list of shipped connectors",
                        "Connectors reach " + numbers() + ".");
        page.paragraph(
                """
                *Tested* means that a test with a real server kills the broker, takes the server \
                away, and finds every record afterwards. *Starts only* means that the connector \
                loads and tries to connect; nothing else is known or promised. A name is an entry \
                for [`mortise connector install`](../connectors/catalog.md); those that begin with \
                `camel-` are [Kamelets](../connectors/camel.md).
                """);
        page.table(
                List.of("System", "Directions", "Connector", "Verification"),
                List.copyOf(rows.values()));
        return page;
    }
}
