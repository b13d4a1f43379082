// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static io.mortise.tests.compatibility.ReferencePage.choices;
import static io.mortise.tests.compatibility.ReferencePage.code;
import static io.mortise.tests.compatibility.ReferencePage.sentence;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Generates the reference of the HTTP API from its OpenAPI document. */
final class RouteReference {
    private final JsonNode api;
    private final ReferencePage page =
            new ReferencePage(
                    "HTTP routes",
                    "the files `openapi.yaml`",
                    "Paths are below `/api/v1`. [HTTP API](../administration/http-api.md) explains"
                        + " logins, paging and errors. `GET /api/v1/openapi.json` has the complete"
                        + " schemas of requests and responses.");

    private RouteReference(JsonNode api) {
        this.api = api;
    }

    static ReferencePage of(JsonNode api) {
        var reference = new RouteReference(api);
        api.required("tags").forEach(reference::addTag);
        return reference.page;
    }

    private void addTag(JsonNode tag) {
        page.heading(2, tag.required("name").asText());
        page.paragraph(sentence(tag.path("description").asText()));
        for (var path : api.required("paths").properties()) {
            for (var method : path.getValue().properties()) {
                if (method.getValue().at("/tags/0").equals(tag.get("name"))) {
                    page.heading(
                            3,
                            code(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey()));
                    addOperation(path.getValue(), method.getValue());
                }
            }
        }
    }

    private void addOperation(JsonNode path, JsonNode operation) {
        page.paragraph(
                sentence(operation.path("summary").asText())
                        + " "
                        + sentence(operation.path("description").asText()));
        List<List<String>> rows = new ArrayList<>();
        Stream.of(path, operation)
                .flatMap(it -> it.path("parameters").valueStream())
                .map(this::resolve)
                .filter(it -> !it.path("in").asText().equals("path"))
                .forEach(
                        it ->
                                rows.add(
                                        row(
                                                it.path("name").asText(),
                                                it,
                                                it.path("required").asBoolean())));
        JsonNode body =
                resolve(
                        resolve(operation.path("requestBody"))
                                .at("/content/application~1json/schema"));
        JsonNode object = body.has("items") ? resolve(body.get("items")) : body;
        String prefix = body.has("items") ? "[]." : "";
        List<String> required = texts(object.path("required"));
        object.path("properties")
                .forEachEntry(
                        (name, field) ->
                                rows.add(row(prefix + name, field, required.contains(name))));
        page.table(List.of("Name", "In", "Type", "Description"), rows);
    }

    /** Describes a parameter, or a field of the body. */
    private List<String> row(String name, JsonNode input, boolean required) {
        JsonNode schema = resolve(input.has("schema") ? input.get("schema") : input);
        return List.of(
                code(name),
                input.path("in").asText("body"),
                String.join(" or ", texts(schema.path("type"))),
                (required ? "Required. " : "")
                        + sentence(
                                input.path("description")
                                        .asText(schema.path("description").asText()))
                        + choices(texts(schema.path("enum")))
                        + (schema.has("maximum") ? " At most " + schema.get("maximum") + "." : "")
                        + (schema.has("default")
                                ? " Default: " + code(schema.get("default").toString()) + "."
                                : ""));
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? api.requiredAt(node.get("$ref").asText().substring(1)) : node;
    }

    private static List<String> texts(JsonNode node) {
        return node.isTextual()
                ? List.of(node.asText())
                : node.valueStream().map(JsonNode::asText).toList();
    }
}
