// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.kafkaconnect.rest.BrokerRequests.RefusedRequest;
import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A request to the REST API.
 *
 * @param broker the administration client, which acts as the request's sender
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
record Call(String method, QueryStringDecoder uri, byte[] body, BrokerRequests broker) {
    /** Returns the decoded segments of the path. */
    List<String> path() {
        return Arrays.stream(uri.rawPath().split("/", -1))
                .filter(part -> !part.isEmpty())
                .map(QueryStringDecoder::decodeComponent)
                .toList();
    }

    boolean has(String parameter, String value) {
        return uri.parameters().getOrDefault(parameter, List.of()).stream()
                .anyMatch(value::equalsIgnoreCase);
    }

    /**
     * Parses the body as a JSON object.
     *
     * @throws RefusedRequest if the body is not a JSON object
     */
    JsonNode object() {
        try {
            JsonNode read = Answer.MAPPER.readTree(body);
            if (read != null && read.isObject()) {
                return read;
            }
        } catch (IOException noJson) {
            // Jackson's message quotes the body, which holds passwords.
            String where =
                    noJson instanceof JsonProcessingException wrong && wrong.getLocation() != null
                            ? ", at " + wrong.getLocation().offsetDescription()
                            : "";
            throw new RefusedRequest(400, "the body is not valid JSON" + where);
        }
        throw new RefusedRequest(400, "the body must be a JSON object");
    }

    /** Returns the members of a JSON object as strings. A null value marks a setting to remove. */
    static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new TreeMap<>();
        object.properties().forEach(entry -> texts.put(entry.getKey(), text(entry.getValue())));
        return texts;
    }

    /**
     * Returns a value as a string. An array of scalars becomes a comma-separated list, as in Kafka
     * Connect.
     */
    private static @Nullable String text(JsonNode value) {
        if (value.isArray() && value.valueStream().allMatch(JsonNode::isValueNode)) {
            return value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
        }
        return value.isContainerNode() ? value.toString() : value.asText(null);
    }

    /** Returns a complete configuration, without the settings whose value is null. */
    static Map<String, String> config(JsonNode object) {
        Map<String, String> config = texts(object);
        config.values().removeIf(Objects::isNull);
        return config;
    }
}
