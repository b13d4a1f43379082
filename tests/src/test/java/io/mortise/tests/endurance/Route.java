// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import com.fasterxml.jackson.databind.ObjectMapper;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One connector with its server: an entry of a plugin's {@code src/test/routes.yaml}.
 *
 * @param name ends with {@code _sink}, {@code _source} or {@code _processor}. A processor emits to
 *     the topic NAME_out
 * @param uses another plugin that the connector needs
 * @param once true if no record may arrive twice
 * @param listens true if the other system is the connector's client
 * @param missesStall true if the connector cannot tell a stalled server from an idle one
 * @param topic where a source's records arrive, if that is not NAME
 * @param archive the beginning of the file name of a Kafka Connect connector
 * @param entry the entry of the catalogue that has the connector
 * @param settings NAME stands for the name of the connector and of its table, queue or folder in
 *     the server, and PORT for the server's port
 * @param values what {@link ComparedRoutesTest} sends
 */
record Route(
        String name,
        String plugin,
        @Nullable String uses,
        Server server,
        boolean once,
        boolean listens,
        boolean missesStall,
        @Nullable String topic,
        @Nullable String archive,
        @Nullable String entry,
        Map<String, String> settings,
        @Nullable Values values) {
    /**
     * The values of a route.
     *
     * @param numbered the format of a numbered value, given its number and its text
     * @param json true if the server keeps the content of a JSON value, but not its spelling
     * @param valid values that must arrive unchanged
     * @param invalid values that must be rejected
     */
    record Values(
            @Nullable String numbered, boolean json, List<String> valid, List<String> invalid) {}

    /** Those in whose names the regular expression of {@code mortise.routes} is found. */
    static List<Route> chosen(String otherwise) throws IOException {
        Predicate<String> wanted =
                Pattern.compile(System.getProperty("mortise.routes", otherwise)).asPredicate();
        return all().stream().filter(it -> wanted.test(it.name())).toList();
    }

    static List<Route> all() throws IOException {
        List<Route> routes = new ArrayList<>();
        Path plugins = Path.of(System.getProperty("mortise.root"), "plugins");
        try (Stream<Path> folders = Files.list(plugins)) {
            for (Path folder : folders.sorted().toList()) {
                Path file = folder.resolve("src/test/routes.yaml");
                if (Files.exists(file)) {
                    routes.addAll(read(file));
                }
            }
        }
        return routes;
    }

    /** Returns the routes of Kamelets and further servers, which {@link #all} omits. */
    static List<Route> crashOnly() throws IOException {
        return read(
                Path.of(
                        System.getProperty("mortise.root"),
                        "tests/src/test/resources/crash-routes.yaml"));
    }

    /** Returns the routes of {@link ComparedRoutesTest}, which the other methods omit. */
    static List<Route> compared() throws IOException {
        return read(
                Path.of(
                        System.getProperty("mortise.root"),
                        "tests/src/test/resources/compared-routes.yaml"));
    }

    private static List<Route> read(Path file) throws IOException {
        Object entries = new Yaml().load(Files.readString(file));
        return List.of(new ObjectMapper().convertValue(entries, Route[].class));
    }

    boolean isSink() {
        return name.endsWith("_sink") || isProcessor();
    }

    boolean isProcessor() {
        return name.endsWith("_processor");
    }

    /** What must be installed, in this order. */
    List<String> plugins() {
        return uses == null ? List.of(plugin) : List.of(uses, plugin);
    }
}
