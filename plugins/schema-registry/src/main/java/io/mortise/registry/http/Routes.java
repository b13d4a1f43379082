// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.registry.store.RegistryException;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the handler of a request. */
final class Routes {
    /** A response that is sent as it is. Any other result of a handler is converted to JSON. */
    record Text(String text) {}

    /** A route's handler, and the parts of the path that its pattern leaves open. */
    record Match(Function<Call, Object> handler, List<String> variables) {}

    private record Route(String method, List<String> pattern, Function<Call, Object> handler) {
        boolean matches(List<String> path) {
            return path.size() == pattern.size()
                    && IntStream.range(0, path.size())
                            .allMatch(i -> isOpen(i) || pattern.get(i).equals(path.get(i)));
        }

        boolean isOpen(int index) {
            return pattern.get(index).equals("*");
        }
    }

    private final List<Route> routes = new ArrayList<>();

    Routes() {
        SchemaRoutes.addTo(this);
        SubjectRoutes.addTo(this);
        SettingRoutes.addTo(this);
    }

    /** Adds a route such as {@code GET /subjects/*}. */
    void add(String request, Function<Call, Object> handler) {
        String[] parts = request.split(" ", 2);
        routes.add(new Route(parts[0], split(parts[1]), handler));
    }

    /** Serializers probe for newer routes, and continue only after the status 404. */
    Match find(String method, String rawPath) {
        List<String> path = split(rawPath);
        boolean known = false;
        for (Route route : routes) {
            if (route.matches(path)) {
                known = true;
                if (route.method.equals(method)) {
                    return new Match(
                            route.handler,
                            IntStream.range(0, path.size())
                                    .filter(route::isOpen)
                                    .mapToObj(i -> decode(path.get(i)))
                                    .toList());
                }
            }
        }
        throw known ? new RegistryException(405, "HTTP 405 Method Not Allowed") : notFound();
    }

    static RegistryException notFound() {
        return new RegistryException(404, "HTTP 404 Not Found");
    }

    private static List<String> split(String path) {
        return Stream.of(path.split("/")).filter(it -> !it.isEmpty()).toList();
    }

    private static String decode(String part) {
        return URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
    }
}
