// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration.Response;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;

/** Builds the JSON responses of the admin API. */
public final class AdminJson {
    /** Bounds the memory of a parsed request, which is many times its bytes if values are small. */
    static final int MAX_REQUEST_TOKENS = 600_000;

    static final ObjectMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxTokenCount(MAX_REQUEST_TOKENS)
                                                    .build())
                                    .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                    .build();

    private AdminJson() {}

    public static Response ok(@Nullable Object body) {
        return response(200, body == null ? Map.of() : body);
    }

    public static Response refused(Refusal refusal) {
        return refused(status(refusal), refusal);
    }

    public static Response refused(int status, Refusal refusal) {
        return response(
                status, Map.of("reason", refusal.reason().name(), "message", refusal.message()));
    }

    /**
     * Returns one member of a response as a string without building the whole tree, or null if it
     * is absent.
     */
    static @Nullable String member(byte[] answer, String name) {
        try (JsonParser parser = MAPPER.createParser(answer)) {
            parser.nextToken();
            for (String each; (each = parser.nextFieldName()) != null; parser.skipChildren()) {
                parser.nextToken();
                if (each.equals(name)) {
                    return parser.getValueAsString();
                }
            }
            return null;
        } catch (IOException e) {
            throw new IllegalStateException("the response is not valid JSON", e);
        }
    }

    private static Response response(int status, Object body) {
        try {
            return new Response(status, MAPPER.writeValueAsBytes(body));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(
                    "cannot write the response as JSON: " + body.getClass(), e);
        }
    }

    private static int status(Refusal refusal) {
        return switch (refusal.reason()) {
            case NOT_AUTHORIZED -> 403;
            case UNKNOWN_RESOURCE, UNKNOWN_TOPIC -> 404;
            case RESOURCE_EXISTS, TOPIC_EXISTS, IN_USE -> 409;
            case TOO_LARGE -> 413;
            default ->
                    switch (refusal.remedy()) {
                        case FIX_REQUEST -> 400;
                        case RETRY_LATER -> 503;
                        case GO_ELSEWHERE -> 421;
                        case CALL_OPERATOR -> 500;
                    };
        };
    }
}
