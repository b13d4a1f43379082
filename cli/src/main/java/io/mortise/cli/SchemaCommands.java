// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;

/** The {@code schema} commands, which need the plugin schema-registry. */
@Command(
        name = "schema",
        description = "The schema registry.",
        mixinStandardHelpOptions = true,
        subcommands = SchemaCommands.Import.class)
final class SchemaCommands {
    private SchemaCommands() {}

    @Command(
            name = "import",
            description = "Copies another registry with its ids. Repeat it to add what is new.")
    static final class Import extends BrokerCommand {
        @Option(
                names = "--from",
                required = true,
                paramLabel = "URL",
                description =
                        "The registry, as the broker reaches it. A bearer token is taken from"
                                + " SCHEMA_REGISTRY_TOKEN.")
        private String from = "";

        @Option(
                names = "--from-user",
                paramLabel = "NAME",
                description =
                        "The user or API key there. The password is in SCHEMA_REGISTRY_PASSWORD or"
                                + " is asked for.")
        private @Nullable String user;

        @Option(
                names = "--from-ca",
                paramLabel = "FILE",
                description = "With https: the certificates to trust, as PEM (default: the JDK's).")
        private @Nullable Path ca;

        @Option(names = "--dry-run", description = "Reports the result, but stores nothing.")
        private boolean dryRun;

        private int problemCount;

        @Override
        void run(ControlClient broker) {
            broker.requireTenant();
            ObjectNode request =
                    ControlClient.MAPPER
                            .createObjectNode()
                            .put("url", from)
                            .put("ca", ca == null ? null : FileText.read(ca))
                            .put("dryRun", dryRun);
            if (user == null) {
                request.put("token", SourceSecrets.find(environment(), "SCHEMA_REGISTRY_TOKEN"));
            } else {
                request.put("user", user)
                        .put(
                                "password",
                                SourceSecrets.password(
                                        environment(),
                                        "SCHEMA_REGISTRY_PASSWORD",
                                        "Registry",
                                        user));
            }
            report(broker.send("POST", "/schemas/import", request));
        }

        private void report(JsonNode result) {
            out().printf(
                            "%s%s subjects read: %s versions added, %s soft-deleted, %s configs"
                                    + " changed%n",
                            dryRun ? "dry run: " : "",
                            text(result, "subjects"),
                            text(result, "added"),
                            text(result, "deleted"),
                            text(result, "configured"));
            result.path("problems").forEach(it -> out().println(Printable.line(it.asText())));
            problemCount = result.path("problemCount").asInt();
            if (problemCount > 0) {
                out().println("subjects that are not fully copied: " + problemCount);
            }
            out().flush();
        }

        @Override
        int exitCode() {
            return problemCount == 0 ? 0 : 1;
        }
    }
}
