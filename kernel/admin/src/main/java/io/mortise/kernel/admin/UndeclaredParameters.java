// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.config.NearestName;
import io.mortise.spi.admin.Administration.Request;

import org.jspecify.annotations.Nullable;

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
 * route. A request that may change something is refused if it has others, because ignoring one
 * could make the change in another place than the caller meant. Thread-safe.
 */
final class UndeclaredParameters {
    /** The bodies that clients send when they have none. */
    private static final Set<String> EMPTY_BODIES = Set.of("", "{}", "null");

    private record Route(String method, List<String> pattern, List<String> parameters) {
        boolean serves(Request request) {
            return method.equals(request.method())
                    && AdminRouter.match(
                                    pattern.toArray(String[]::new), request.path().split("/", -1))
                            != null;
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

    private final OpenApiDocument document;

    /** Null until the first request with a query, so that a start does not wait for it. */
    private volatile @Nullable List<Route> routes;

    UndeclaredParameters(OpenApiDocument document) {
        this.document = document;
    }

    /** Returns the sorted names of the undeclared parameters of a request. */
    List<String> of(Request request) {
        Route route = request.query().isEmpty() ? null : routeOf(request);
        return route == null ? List.of() : route.undeclaredIn(request);
    }

    /** Refuses a request other than a GET if a parameter would be ignored. May block. */
    void check(Request request) {
        if (request.method().equals("GET")) {
            return;
        }
        if (request.method().equals("DELETE")
                && !EMPTY_BODIES.contains(new String(request.body(), UTF_8).strip())) {
            throw AdminCall.invalid(
                    "this route reads no body, so nothing was changed: put the parameters into the"
                            + " query");
        }
        Route route = request.query().isEmpty() ? null : routeOf(request);
        List<String> unknown = route == null ? List.of() : route.undeclaredIn(request);
        if (route != null && !unknown.isEmpty()) {
            String nearest = NearestName.of(unknown.getFirst(), route.parameters);
            throw AdminCall.invalid(
                    "unknown parameter '%s', so nothing was changed; %s"
                            .formatted(
                                    unknown.getFirst(),
                                    nearest == null
                                            ? "known: " + route.parameters
                                            : "did you mean '" + nearest + "'?"));
        }
    }

    /** Returns null if the document has no route for the request. */
    private @Nullable Route routeOf(Request request) {
        List<Route> known = routes;
        if (known == null) {
            known = readRoutes(document.read());
            routes = known;
        }
        return known.stream()
                .filter(it -> it.serves(request))
                .min(Comparator.comparingLong(Route::variableCount))
                .orElse(null);
    }

    private static List<Route> readRoutes(JsonNode document) {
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
