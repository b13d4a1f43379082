// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialects;

import io.netty.handler.codec.http.QueryStringDecoder;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Holds requests and answers to the OpenAPI document, and more strictly than it holds clients: an
 * answer may have no member that the document does not name.
 */
final class ApiContract {
    private static final String NAME = "urn:mortise:openapi";
    private static final String JSON = "/content/application~1json/schema";

    private final JsonNode document;
    private final SchemaRegistry registry;
    private final Map<String, Schema> schemas = new ConcurrentHashMap<>();

    ApiContract(JsonNode served) {
        this.document = served;
        JsonNode strict = served.deepCopy();
        closeObjects(strict);
        // An open enum must list all values of its own release.
        for (JsonNode schema : strict.findParents("x-extensible-enum")) {
            ((ObjectNode) schema).set("enum", schema.get("x-extensible-enum"));
        }
        this.registry =
                SchemaRegistry.withDefaultDialect(
                        Dialects.getOpenApi31(),
                        builder -> builder.schemas(Map.of(NAME, strict.toString())));
    }

    /** Where a schema is used, not where it is defined: others may add members to that one. */
    private static void closeObjects(JsonNode node) {
        node.forEach(ApiContract::closeObjects);
        List<JsonNode> used =
                new ArrayList<>(
                        List.of(
                                node.path("schema"),
                                node.path("items"),
                                node.path("additionalProperties")));
        node.path("properties").forEach(used::add);
        for (JsonNode schema : used) {
            boolean describes =
                    Stream.of("properties", "$ref", "allOf", "oneOf").anyMatch(schema::has);
            if (describes && schema instanceof ObjectNode object) {
                object.put("unevaluatedProperties", false);
            }
        }
    }

    /** Each as method and pattern: {@code GET /topics/{name}}. */
    List<String> operations() {
        List<String> all = new ArrayList<>();
        document.path("paths")
                .forEachEntry(
                        (path, item) ->
                                item.forEachEntry(
                                        (method, operation) -> {
                                            if (operation.has("responses")) {
                                                all.add(
                                                        method.toUpperCase(Locale.ROOT)
                                                                + " "
                                                                + path);
                                            }
                                        }));
        return all;
    }

    /**
     * Checks an answer; of one that is no refusal also its request.
     *
     * @param target path and query
     * @return the operation, as in {@link #operations}
     */
    String check(String method, String target, byte[] body, int status, JsonNode answer)
            throws IOException {
        var uri = new QueryStringDecoder(target);
        String operation =
                operations().stream()
                        .filter(
                                it ->
                                        (method + " " + uri.rawPath())
                                                .matches(it.replaceAll("\\{\\w+}", "[^/]+")))
                        .min(Comparator.comparing(it -> it.contains("{")))
                        .orElseThrow(
                                () ->
                                        new AssertionError(
                                                method + " " + target + " is not documented"));
        String at =
                "/paths/"
                        + operation.substring(method.length() + 1).replace("/", "~1")
                        + "/"
                        + method.toLowerCase(Locale.ROOT);
        validate(resolved(at + "/responses/" + (status == 200 ? "200" : "default")) + JSON, answer);
        if (status == 200) {
            assertThat(parameters(at))
                    .as("parameters of %s", operation)
                    .containsAll(uri.parameters().keySet());
            if (body.length > 0
                    && document.at(at + "/requestBody/content/application~1octet-stream")
                            .isMissingNode()) {
                validate(at + "/requestBody" + JSON, LiveApi.JSON.readTree(body));
            }
        }
        return operation;
    }

    private List<String> parameters(String operation) {
        return IntStream.range(0, document.at(operation + "/parameters").size())
                .mapToObj(
                        i ->
                                document.at(resolved(operation + "/parameters/" + i))
                                        .path("name")
                                        .asText())
                .toList();
    }

    private String resolved(String pointer) {
        JsonNode reference = document.at(pointer).path("$ref");
        return reference.isMissingNode() ? pointer : reference.asText().substring("#".length());
    }

    private void validate(String pointer, JsonNode value) {
        assertThat(document.at(pointer).isObject()).as("there is a schema at %s", pointer).isTrue();
        Schema schema =
                schemas.computeIfAbsent(
                        pointer, _ -> registry.getSchema(SchemaLocation.of(NAME + "#" + pointer)));
        assertThat(schema.validate(value)).as(() -> pointer + " of " + value).isEmpty();
    }
}
