// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.console.Browser;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Tests the console's pages of subjects. */
@Timeout(300)
@Tag("system")
class SchemaPagesTest {
    private static final String ORDER =
            "{'type': 'record', 'name': 'O', 'doc': '<b>bold</b>', 'fields': [{'name': 'count',"
                    + " 'type': 'int'}]}";

    @Test
    void versionsAndDraftsAreComparedAndExplained(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        try (var broker = new BrokerProcess(folder, "  schema-registry: {port: " + port + "}\n");
                var browser = new Browser(broker);
                var registry = new RegistryClient(port, "")) {
            broker.start().command("plugin", "install", "schema-registry");
            String subject = "eu%2Forders%20%3F%25-value";
            registry.register(subject, ORDER, "");
            registry.register(subject, ORDER.replace("int", "long"), "");
            registry.register(
                    "lines", "syntax = 'proto3'; message Line {}", "'schemaType': 'PROTOBUF'");

            browser.step("logInByLink", Browser.token(broker.command("console")));
            browser.step("compareVersions", "eu/orders ?%-value");
            browser.step("tryDrafts");

            registry.answers("GET /subjects/" + subject + "/versions", "[1, 2]");
        }
    }
}
