// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.config.NearestName;
import io.mortise.spi.admin.Administration.Request;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the query of a request with the parameters that the OpenAPI document declares for its
 * route. Clients and proxies add harmless ones, so an undeclared parameter is refused only if
 * ignoring it could delete more than the caller meant. Thread-safe.
 */
final class UndeclaredParameters {
    /** The parameters with which a caller could expect to narrow a request. */
    private static final List<String> NARROWING =
            List.of("limit", "topic", "preview", "dryRun", "vhost");

    /** The last path segments of the POST routes that discard data or positions. */
    private static final Set<String> DESTRUCTIVE_ACTIONS = Set.of("delete", "purge", "reset");

    private record Route(String method, List<String> pattern, List<String> parameters) {
        boolean serves(Request request) {
            return method.equals(request.method())
                    && AdminRouter.match(
                                    pattern.toArray(String[]::new), request.path().split("/", -1))
                            != null;
        }

        boolean isDestructive() {
            return method.equals("DELETE") || DESTRUCTIVE_ACTIONS.contains(pattern.getLast());
        }

        long variableCount() {
            return pattern.stream().filter(it -> it.startsWith("{")).count();
        }

        List<String> undeclaredIn(Request request) {
            return request.query().keySet().stream()
                    .filter(it -> !parameters.contains(it))
                    .sorted()
                    .toList();
        }
    }

    /** Parses the document at the first request with a query, so that a start does not wait. */
    private static final class Document {
        static final List<Route> ROUTES = readRoutes();
    }

    private UndeclaredParameters() {}

    /** Returns the sorted names of the undeclared parameters of a request. */
    static List<String> of(Request request) {
        Route route = routeOf(request);
        return route == null ? List.of() : route.undeclaredIn(request);
    }

    /**
     * Refuses a request that deletes, purges or resets, if an undeclared parameter resembles a
     * declared one or could narrow the request. May block.
     */
    static void check(Request request) {
        Route route = routeOf(request);
        if (route == null || !route.isDestructive()) {
            return;
        }
        for (String name : route.undeclaredIn(request)) {
            for (String declared : route.parameters) {
                if (isMisspelling(name, declared) || letters(name).startsWith(letters(declared))) {
                    throw AdminCall.invalid(
                            "unknown parameter '%s'; did you mean '%s'?".formatted(name, declared));
                }
            }
            if (isNarrowing(name)) {
                throw AdminCall.invalid(
                        "unknown parameter '%s': it would not narrow this request, so nothing was changed; known: %s"
                                .formatted(name, route.parameters));
            }
        }
    }

    private static boolean isNarrowing(String name) {
        // With another first letter it is another word, as "host" is beside "vhost".
        return NARROWING.stream()
                .anyMatch(
                        it ->
                                isMisspelling(name, it)
                                        && letters(name).startsWith(it.substring(0, 1)));
    }

    private static boolean isMisspelling(String name, String known) {
        return NearestName.misspelt(letters(name), List.of(known)) != null;
    }

    /** Removes the differences between {@code dryRun}, {@code dry_run} and {@code dry-run}. */
    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** Returns null if the request has no query, or if the document has no route for it. */
    private static @Nullable Route routeOf(Request request) {
        return request.query().isEmpty()
                ? null
                : Document.ROUTES.stream()
                        .filter(it -> it.serves(request))
                        .min(Comparator.comparingLong(Route::variableCount))
                        .orElse(null);
    }

    private static List<Route> readRoutes() {
        JsonNode document;
        try {
            document = OpenApiDocument.read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Route> routes = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            List<String> pattern = Arrays.asList((AdminRouter.ROOT + path.getKey()).split("/", -1));
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                if (operation.getValue().has("responses")) {
                    routes.add(
                            new Route(
                                    operation.getKey().toUpperCase(Locale.ROOT),
                                    pattern,
                                    queryParameters(
                                            document, path.getValue(), operation.getValue())));
                }
            }
        }
        return List.copyOf(routes);
    }

    private static List<String> queryParameters(
            JsonNode document, JsonNode path, JsonNode operation) {
        return Stream.of(path, operation)
                .flatMap(it -> it.path("parameters").valueStream())
                .map(it -> it.has("$ref") ? document.at(it.path("$ref").asText().substring(1)) : it)
                .filter(it -> it.path("in").asText().equals("query"))
                .map(it -> it.path("name").asText())
                .toList();
    }
}
