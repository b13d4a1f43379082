// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.config.NearestName;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Request;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the query of a request with the parameters that the OpenAPI document declares for its
 * route. Clients and proxies add harmless ones, so an undeclared parameter is refused only if
 * ignoring it could delete more than the caller meant. Thread-safe.
 */
final class UndeclaredParameters {
    /** The parameters with which a caller could expect to narrow a request. */
    private static final List<String> NARROWING =
            List.of(
                    "limit",
                    "topic",
                    "preview",
                    "dryRun",
                    "vhost",
                    "virtualHost",
                    "partition",
                    "validateOnly");

    /** The last path segments of the POST routes that discard data or positions. */
    private static final Set<String> DESTRUCTIVE_ACTIONS =
            Set.of("delete", "purge", "reset", "replay", "sync", "rebuild");

    /** From this length on, a declared name is also recognized after two edits or a prefix. */
    private static final int DISTINCTIVE_LENGTH = 6;

    private static final int MAX_EXAMINED_BODY_BYTES = 64 << 10;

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

    /**
     * Refuses a request that deletes, purges or resets, if an undeclared parameter resembles a
     * declared one or could narrow the request, or if a parameter is in the body. May block.
     */
    void check(Request request) {
        // No DELETE route reads a body, so it would ignore the parameters in one.
        boolean hasUnreadBody = request.method().equals("DELETE") && request.body().length > 0;
        Route route = hasUnreadBody || !request.query().isEmpty() ? routeOf(request) : null;
        if (route == null || !route.isDestructive()) {
            return;
        }
        if (hasUnreadBody) {
            checkBody(route, request);
        }
        for (String name : route.undeclaredIn(request)) {
            for (String declared : route.parameters) {
                if (resembles(name, declared)) {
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

    private static void checkBody(Route route, Request request) {
        Map<String, String> effective = new HashMap<>(request.query());
        effective.putIfAbsent("tenant", TenantId.DEFAULT.name());
        for (Map.Entry<String, String> field : fields(request.body()).entrySet()) {
            String name = field.getKey();
            if (!field.getValue().equals(effective.get(name))
                    && (isNarrowing(name)
                            || route.parameters.stream().anyMatch(it -> resembles(name, it)))) {
                throw AdminCall.invalid(
                        "this route reads no body, so '%s' would be ignored, and nothing was changed; its query takes: %s"
                                .formatted(name, route.parameters));
            }
        }
    }

    /** Returns the members of a JSON object, or else the fields of a form. */
    private static Map<String, String> fields(byte[] body) {
        Map<String, String> fields = new TreeMap<>();
        int length = Math.min(body.length, MAX_EXAMINED_BODY_BYTES);
        try {
            AdminJson.MAPPER
                    .readTree(body, 0, length)
                    .forEachEntry((name, value) -> fields.put(name, value.asText()));
        } catch (IOException _) {
            for (String pair : new String(body, 0, length, UTF_8).split("&", -1)) {
                String[] parts = pair.strip().split("[=:]", 2);
                fields.put(parts[0], parts.length == 2 ? parts[1] : "");
            }
        }
        return fields;
    }

    private static boolean resembles(String name, String declared) {
        String given = letters(name);
        String known = letters(declared);
        return isMisspelling(name, declared)
                || given.startsWith(known)
                || (known.length() >= DISTINCTIVE_LENGTH
                        && (given.endsWith(known)
                                || (given.startsWith(known.substring(0, 1))
                                        && given.length() <= known.length() + 2
                                        && NearestName.distance(given, known) <= 2)));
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
