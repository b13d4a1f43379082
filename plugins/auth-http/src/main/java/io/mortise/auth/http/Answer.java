// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.GroupNames;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The service's answer about one user.
 *
 * @param user the user's name in the broker, or null if it is the name that the client sent
 * @param tenant null if the service names none
 * @param groups the groups with valid names. There may be more than a user can have
 */
record Answer(Result result, @Nullable String user, @Nullable TenantId tenant, Set<String> groups) {
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    enum Result {
        ALLOW,
        DENY,
        IGNORE
    }

    /** Returns an answer that has only a result. */
    static Answer of(Result result) {
        return new Answer(result, null, null, Set.of());
    }

    /**
     * Parses a JSON object, or the plain text with which services answer RabbitMQ.
     *
     * @param anyCase whether the result in plain text may have upper-case letters
     * @throws IOException if the body is malformed. The message does not quote the body, because a
     *     service may echo the password
     */
    static Answer parse(byte[] body, boolean anyCase) throws IOException {
        String text = new String(body, UTF_8).strip();
        if (!text.startsWith("{")) {
            return parseText(text, anyCase);
        }
        try (JsonParser json = JSON.createParser(text)) {
            return parseObject(json);
        } catch (JsonProcessingException _) {
            throw malformed("is not valid JSON");
        }
    }

    /** The words after {@code allow} are RabbitMQ's tags, which become groups. */
    private static Answer parseText(String text, boolean anyCase) throws IOException {
        List<String> words = List.of(text.split("\\s+", -1));
        String result = anyCase ? words.getFirst().toLowerCase(Locale.ROOT) : words.getFirst();
        return new Answer(result(result), null, null, validNames(words.subList(1, words.size())));
    }

    private static Answer parseObject(JsonParser json) throws IOException {
        String result = null;
        String user = null;
        String tenant = null;
        List<String> groups = List.of();
        json.nextToken();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            if (json.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case "result" -> result = string(json, name);
                case "user" -> user = string(json, name);
                case "tenant" -> tenant = string(json, name);
                case "groups" -> groups = strings(json, name);
                default -> json.skipChildren();
            }
        }
        if (json.nextToken() != null) {
            throw malformed("has more than one JSON value");
        }
        return new Answer(
                result(requireNonNullElse(result, "")), user, tenant(tenant), validNames(groups));
    }

    private static String string(JsonParser json, String field) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw malformed("has a value in '" + field + "' that is not a string");
        }
        return json.getText();
    }

    private static List<String> strings(JsonParser json, String field) throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw malformed("has a value in '" + field + "' that is not an array");
        }
        List<String> values = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            values.add(string(json, field));
        }
        return values;
    }

    private static Result result(String word) throws IOException {
        return switch (word) {
            case "allow" -> Result.ALLOW;
            case "deny" -> Result.DENY;
            case "ignore" -> Result.IGNORE;
            default -> throw malformed("has none of the results allow, deny and ignore");
        };
    }

    private static @Nullable TenantId tenant(@Nullable String name) throws IOException {
        try {
            return name == null ? null : new TenantId(name);
        } catch (IllegalArgumentException _) {
            throw malformed("has an invalid name in 'tenant'");
        }
    }

    /** No rule can name an invalid group, so omitting it changes no right. */
    private static Set<String> validNames(List<String> groups) {
        return groups.stream().filter(GroupNames::isValid).collect(Collectors.toUnmodifiableSet());
    }

    private static IOException malformed(String fault) {
        return new IOException("the response " + fault);
    }
}
