// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares the manual's generated pages with their sources, or rewrites them. */
final class ReferencePagesTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String WRITE = "MORTISE_WRITE_REFERENCES";

    @Test
    void commands() throws Exception {
        assertCurrent("commands.md", CommandReference.of(CommandScanner.commandLine()));
    }

    @Test
    void routes() throws IOException {
        JsonNode api = CompatibilityTest.openApi();
        ReferencePage page = RouteReference.of(api);
        assertThat(page.toString().lines().filter(it -> it.startsWith("### ")))
                .as("operations with a declared tag")
                .hasSameSizeAs(api.findValues("operationId"));
        assertCurrent("routes.md", page);
    }

    @Test
    void settings(@TempDir Path folder) throws Exception {
        assertCurrent("mortise-yaml.md", SettingReferences.broker(ROOT));
        assertCurrent("plugin-settings.md", SettingReferences.plugins(ROOT));
        assertCurrent("connector-settings.md", SettingReferences.connectors(ROOT, folder));
        try (var broker = new IdleBroker(folder.resolve("data"))) {
            assertCurrent("topic-configs.md", SettingReferences.topics(broker));
        }
    }

    @Test
    void systems() throws IOException {
        var systems = new SystemsReference(ROOT);
        assertCurrent("systems.md", systems.page());
        assertThat(ROOT.resolve("README.md")).content().contains(systems.numbers());
    }

    private static void assertCurrent(String name, ReferencePage page) throws IOException {
        Path file = ROOT.resolve("docs/reference").resolve(name);
        if (Boolean.parseBoolean(System.getenv(WRITE))) {
            Files.writeString(file, page.toString());
        }
        assertThat(file)
                .as("%s is stale. Run: %s=true ./mortise test ReferencePagesTest", name, WRITE)
                .hasContent(page.toString());
    }
}
