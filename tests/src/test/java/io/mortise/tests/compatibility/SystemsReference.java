// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists each system that a shipped plugin or an entry of the catalogue reaches, once. */
final class SystemsReference {
    private static final String SHIPPED = "tests/src/test/resources/shipped-systems.yaml";
    private static final String CATALOG =
            "modules/connectors/src/main/resources/io/mortise/kernel/connector/install/catalog.json";
    private static final String EMULATED = "tests/src/test/resources/emulated-systems.yaml";
    private static final String TESTED = "tested";
    private static final String TESTED_WITH_EMULATOR = TESTED + " only with an emulator: ";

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
            String directions = String.join(" and ", entry.findValuesAsText("direction"));
            String name = ReferencePage.code(entry.path("name").asText());
            rows.merge(
                    system,
                    List.of(system, directions, name, entry.path("verification").asText()),
                    SystemsReference::merged);
        }
        Map<String, String> emulated = new Yaml().load(Files.readString(root.resolve(EMULATED)));
        emulated.forEach(
                (system, emulator) -> {
                    List<String> row = new ArrayList<>(requireNonNull(rows.get(system), system));
                    assertThat(row.removeLast()).as(system).startsWith(TESTED);
                    row.add(TESTED_WITH_EMULATOR + emulator);
                    rows.put(system, row);
                });
    }

    /** Keeps the earlier row, unless the entry adds a sink to a shipped source. */
    private static List<String> merged(List<String> row, List<String> entry) {
        if (!row.get(1).equals("source") || !entry.get(1).equals("sink")) {
            return row;
        }
        String connectors = entry.get(2) + "; the source is " + row.get(2);
        return List.of(row.getFirst(), "sink and source", connectors, entry.getLast());
    }

    /** Returns the numbers, as the README states them. */
    String numbers() {
        return "%d systems, %d of them tested, %d of these only with an emulator"
                .formatted(rows.size(), count(TESTED), count(TESTED_WITH_EMULATOR));
    }

    private long count(String verification) {
        return rows.values().stream().filter(it -> it.getLast().startsWith(verification)).count();
    }

    ReferencePage page() {
        var page =
                new ReferencePage(
                        "Systems",
                        "the catalogue and the list of shipped connectors",
                        "Connectors reach " + numbers() + ".");
        page.paragraph(
                """
                *Tested* means that a test kills the broker, takes the server away, and finds every \
                record afterwards. The server is a real one unless the row names an emulator, which \
                has neither the logins nor the limits of the real service. *Starts only* means that the connector \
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
