// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The command-line input that defines a connector: a file, and options that override it. */
final class ConnectorInput {
    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "The connector's; may stand in the file.")
    private @Nullable String name;

    @Option(
            names = "--plugin",
            paramLabel = "ID",
            description = "Whose connector; may stand in the file. 'connector types' lists them.")
    private @Nullable String plugin;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "JSON, YAML or properties: 'topics' (a list, or names joined by commas) and"
                            + " settings. Files of Kafka Connect do as well.")
    private @Nullable Path config;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "One setting; may be given again.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--topics", paramLabel = "NAME", split = ",", description = "Its topics.")
    private List<String> topics = List.of();

    /** Returns the name of an existing connector. Fails if no name was given. */
    String name() {
        if (name == null) {
            throw CommandFailure.misused("missing: NAME, or --plugin and --config");
        }
        return name;
    }

    /** Returns true if the input defines a connector rather than only naming one. */
    boolean describes() {
        return plugin != null || config != null || !set.isEmpty() || !topics.isEmpty();
    }

    /**
     * Builds the request body.
     *
     * @param nameless the name to use if none was given; null if a name is required
     */
    ObjectNode body(@Nullable String nameless) {
        ConnectorFile file =
                config == null
                        ? new ConnectorFile(null, null, List.of(), Map.of())
                        : ConnectorFile.read(config);
        ObjectNode body = ControlClient.MAPPER.createObjectNode();
        body.put("name", first("name", "NAME", name, file.name(), nameless));
        body.put("plugin", first("plugin", "--plugin ID", plugin, file.plugin(), null));
        ArrayNode list = body.putArray("topics");
        (topics.isEmpty() ? file.topics() : topics).forEach(list::add);
        ObjectNode settings = body.putObject("settings");
        file.settings().forEach(settings::put);
        set.forEach(settings::put);
        return body;
    }

    private static String first(
            String member,
            String word,
            @Nullable String given,
            @Nullable String inFile,
            @Nullable String otherwise) {
        String value = given != null ? given : inFile != null ? inFile : otherwise;
        if (value == null) {
            throw CommandFailure.misused(
                    "missing: " + word + " (or '" + member + "' in the file of --config)");
        }
        return value;
    }
}
