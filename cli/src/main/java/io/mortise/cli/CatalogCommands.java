// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The commands {@code connector catalog}, {@code install} and {@code uninstall}. */
final class CatalogCommands {
    private static final String ROOT = "/connector-catalog";

    private CatalogCommands() {}

    private static String path(String name) {
        return ROOT + "/" + BrokerCommand.encoded(name);
    }

    private static String size(JsonNode row) {
        return String.format(Locale.ROOT, "%.1f MB", row.path("sizeBytes").asLong() / 1e6);
    }

    private static String joined(JsonNode items, Function<JsonNode, String> text) {
        return items.valueStream().map(text).collect(Collectors.joining(", "));
    }

    private static String licence(JsonNode licence) {
        String url = licence.path("url").asText();
        return licence.path("name").asText() + (url.isEmpty() ? "" : " (" + url + ")");
    }

    @Command(
            name = "catalog",
            description = "Lists the drivers and connectors that can be installed.")
    static final class Catalog extends BrokerCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Parameters(
                paramLabel = "NAME",
                arity = "0..1",
                description = "Shows the jars of this entry with their licences.")
        private @Nullable String name;

        @Override
        void run(ControlClient broker) {
            JsonNode answer = broker.get(name == null ? ROOT : path(name));
            if (!output.printed(plainOut(), answer)) {
                (name == null ? entries(answer) : jars(answer)).print(out());
            }
        }

        private static Table entries(JsonNode answer) {
            var table = new Table("NAME", "STATE", "VERIFICATION", "SIZE", "DESCRIPTION");
            for (JsonNode entry : answer.path("entries")) {
                table.row(
                        text(entry, "name"),
                        text(entry, "state"),
                        text(entry, "verification"),
                        size(entry),
                        text(entry, "description"));
            }
            return table;
        }

        private static Table jars(JsonNode entry) {
            var table = new Table("JAR", "LICENCES");
            for (JsonNode jar : entry.path("jars")) {
                table.row(
                        text(jar, "path"), joined(jar.path("licences"), CatalogCommands::licence));
            }
            return table;
        }
    }

    @Command(
            name = "install",
            description =
                    "Shows the licences of a driver or connector of the catalogue, downloads its"
                            + " jars, and gives them to every node.")
    static final class Install extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(
                names = "--from",
                paramLabel = "URL|DIR",
                description =
                        "A Maven repository, or a folder on the active node (default: the broker's"
                                + " MORTISE_MAVEN_REPOSITORY, or Maven Central).")
        private @Nullable String from;

        @Override
        void run(ControlClient broker) {
            JsonNode entry = broker.get(path(name));
            out().printf(
                            "%s, %s, under these licences:%n",
                            text(entry, "description"), size(entry));
            for (JsonNode jar : entry.path("jars")) {
                String path = text(jar, "path");
                out().printf(
                                "  %s: %s%n",
                                path.substring(path.lastIndexOf('/') + 1),
                                joined(jar.path("licences"), CatalogCommands::licence));
            }
            out().flush();
            ObjectNode body = JsonNodeFactory.instance.objectNode();
            if (from != null) {
                boolean local = !broker.isRemote() && !from.contains("://");
                body.put("repository", local ? Path.of(from).toAbsolutePath().toString() : from);
            }
            broker.send("POST", path(name) + "/install", body);
            out().printf(
                            "'%s' is installed for %s. Restart the connectors that have failed"
                                    + " without it%n",
                            name, joined(entry.path("plugins"), JsonNode::asText));
            for (JsonNode type : entry.path("types")) {
                out().printf("  %s: type %s%n", text(type, "direction"), text(type, "type"));
            }
        }
    }

    @Command(
            name = "uninstall",
            description =
                    "Removes an installed driver or connector from every node. Connectors that"
                            + " need it fail when they next load it.")
    static final class Uninstall extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Override
        void run(ControlClient broker) {
            broker.send("POST", path(name) + "/uninstall", null);
            out().printf("'%s' is uninstalled%n", name);
        }
    }
}
