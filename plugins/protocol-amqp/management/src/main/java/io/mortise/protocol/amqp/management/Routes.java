// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Maps an HTTP method and a path below {@code /api} to a handler. It is not modified once it serves
 * requests.
 */
final class Routes {
    private final List<Route> routes = new ArrayList<>();

    /** Answers a request; may block. */
    @FunctionalInterface
    interface Handler {
        /**
         * Handles the request.
         *
         * @return an {@link Answer}, or the body of a 200 response
         * @throws ApiException if the request is refused
         */
        @Nullable Object answer(Call call);
    }

    /**
     * A method and path pattern with its handler.
     *
     * @param path the segments; a segment in braces is a variable
     */
    private record Route(String method, String[] path, Handler handler) {
        boolean fits(String[] segments, Map<String, String> variables) {
            if (segments.length != path.length) {
                return false;
            }
            for (int i = 0; i < path.length; i++) {
                if (path[i].startsWith("{")) {
                    variables.put(path[i].substring(1, path[i].length() - 1), segments[i]);
                } else if (!path[i].equals(segments[i])) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * The route that matches a request.
     *
     * @param variables the decoded path variables
     */
    record Found(Handler handler, Map<String, String> variables) {}

    /** Adds a route. The first matching route handles a request. */
    void add(String method, String path, Handler handler) {
        routes.add(new Route(method, path.substring(1).split("/"), handler));
    }

    /** Adds the GET routes of a list, for all virtual hosts and for a single one. */
    void list(String path, Handler handler) {
        add("GET", path, handler);
        add("GET", path + "/{vhost}", handler);
    }

    /**
     * Finds the route of a request.
     *
     * @param path still encoded, below {@code /api}
     * @throws ApiException 404 or 405
     */
    Found find(String method, String path) {
        String[] segments = segments(path);
        TreeSet<String> others = new TreeSet<>();
        for (Route route : routes) {
            Map<String, String> variables = new HashMap<>();
            if (!route.fits(segments, variables)) {
                continue;
            } else if (route.method.equals(method)) {
                return new Found(route.handler, variables);
            }
            others.add(route.method);
        }
        if (others.isEmpty()) {
            throw ApiException.notFound();
        }
        throw new ApiException(
                405, "method_not_allowed", method + " is not allowed here; allowed: " + others);
    }

    /** Splits a path into at least one segment, and decodes each. */
    static String[] segments(String path) {
        String[] segments = path.replaceAll("^/+|/+$", "").split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            segments[i] = decode(segments[i]);
        }
        return segments;
    }

    /** Percent-decodes a path segment (RFC 3986, 2.1). Unlike in a query, a plus is not a space. */
    static String decode(String segment) {
        if (segment.indexOf('%') < 0) {
            return segment;
        }
        byte[] in = segment.getBytes(StandardCharsets.UTF_8);
        byte[] out = new byte[in.length];
        int length = 0;
        for (int i = 0; i < in.length; i++) {
            if (in[i] == '%') {
                int high = i + 2 < in.length ? Character.digit(in[i + 1], 16) : -1;
                int low = high < 0 ? -1 : Character.digit(in[i + 2], 16);
                if (low < 0) {
                    throw ApiException.badRequest("'" + segment + "' has invalid percent-encoding");
                }
                out[length++] = (byte) (high << 4 | low);
                i += 2;
            } else {
                out[length++] = in[i];
            }
        }
        return new String(out, 0, length, StandardCharsets.UTF_8);
    }
}
