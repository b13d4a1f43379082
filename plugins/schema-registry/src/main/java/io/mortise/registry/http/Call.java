// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import static io.mortise.registry.store.RegistryException.INVALID_VERSION;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.SubjectName;
import io.mortise.registry.type.Json;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A request that matches a route.
 *
 * @param variables the decoded parts of the path for which the route has {@code *}
 */
record Call(
        Caller caller,
        List<String> variables,
        Map<String, List<String>> query,
        ByteBuffer content) {
    Catalog catalog() {
        return caller.catalog();
    }

    /** Returns the subject in the path, or {@link Catalog#GLOBAL} if the route has none. */
    String subject() {
        return variables.isEmpty() ? Catalog.GLOBAL : SubjectName.of(variables.getFirst());
    }

    /** Returns the version after the subject, which may be {@link Catalog#LATEST}. */
    int version() {
        String text = variables.get(1);
        int number = text.equalsIgnoreCase("latest") ? Catalog.LATEST : number(text, 0);
        if (number < 1 && number != Catalog.LATEST) {
            throw new RegistryException(
                    INVALID_VERSION,
                    "The specified version '%s' is not a valid version id. Allowed values are between [1, 2^31-1] and the string \"latest\""
                            .formatted(text));
        }
        return number;
    }

    static int number(String text, int ifInvalid) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException _) {
            return ifInvalid;
        }
    }

    String parameter(String name) {
        return query.getOrDefault(name, List.of("")).getFirst();
    }

    boolean flag(String name) {
        return switch (parameter(name).toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "", "false" -> false;
            default ->
                    throw new RegistryException(
                            400, "The parameter '" + name + "' must be true or false");
        };
    }

    /** Applies the parameters {@code offset} and {@code limit}. */
    <T> List<T> page(Stream<T> all, int maxItems) {
        int limit = number(parameter("limit"), -1);
        return all.skip(Math.max(0, number(parameter("offset"), 0)))
                .limit(limit < 0 ? maxItems : Math.min(limit, maxItems))
                .toList();
    }

    <T> List<T> page(Stream<T> all) {
        return page(all, Integer.MAX_VALUE);
    }

    JsonNode body() {
        try {
            JsonNode body = Json.read(UTF_8.newDecoder().decode(content.duplicate()).toString());
            if (!body.isObject()) {
                throw new RegistryException(422, "The body must be a JSON object");
            }
            return body;
        } catch (CharacterCodingException _) {
            throw new RegistryException(400, "The body is not UTF-8");
        } catch (IllegalArgumentException e) {
            throw new RegistryException(400, "The body is " + e.getMessage());
        }
    }
}
