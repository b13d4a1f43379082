// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.parser.OpenAPIV3Parser;

import org.openapitools.openapidiff.core.OpenApiCompare;
import org.openapitools.openapidiff.core.model.Changed;
import org.openapitools.openapidiff.core.model.ChangedOpenApi;
import org.openapitools.openapidiff.core.model.ChangedOperation;
import org.openapitools.openapidiff.core.model.ChangedSchema;
import org.openapitools.openapidiff.core.model.ComposedChanged;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Finds the incompatible changes of an OpenAPI document with the library openapi-diff. */
final class OpenApiComparison {
    private static final String OPEN_ENUM = "x-extensible-enum";
    private static final YAMLMapper YAML = new YAMLMapper();

    private OpenApiComparison() {}

    static List<Break> breaks(String released, String current) throws IOException {
        JsonNode before = YAML.readTree(released);
        JsonNode now = YAML.readTree(current);
        dropAdditionsToOpenEnums(before, now);
        ChangedOpenApi changes = OpenApiCompare.fromSpecifications(parse(before), parse(now));

        List<Break> breaks = new ArrayList<>();
        changes.getMissingEndpoints()
                .forEach(
                        it ->
                                breaks.add(
                                        new Break(
                                                it.getMethod() + " " + it.getPathUrl(),
                                                "removed")));
        for (ChangedOperation operation : changes.getChangedOperations()) {
            Set<String> causes = new TreeSet<>();
            findCauses(operation, "", causes);
            if (operation.isIncompatible() || !causes.isEmpty()) {
                breaks.add(
                        new Break(
                                operation.getHttpMethod() + " " + operation.getPathUrl(),
                                causes.toString()));
            }
        }
        return breaks;
    }

    /**
     * Describes the library's findings. It tolerates some changes that are breaks here: a removed
     * optional property, which the broker would refuse, a new default, and a response that may now
     * be null.
     */
    private static void findCauses(Changed change, String property, Set<String> causes) {
        List<Changed> parts =
                new ArrayList<>(
                        change instanceof ComposedChanged it ? it.getChangedElements() : List.of());
        if (change instanceof ComposedChanged it
                ? it.isCoreChanged().isIncompatible()
                : change.isIncompatible()) {
            causes.add((property + " " + change.getClass().getSimpleName()).strip());
        }
        if (change instanceof ChangedSchema schema) {
            schema.getMissingProperties()
                    .keySet()
                    .forEach(it -> causes.add(property + "/" + it + " removed"));
            if (schema.isChangeDefault()) {
                causes.add(property + " has another default");
            }
            if (schema.getContext().isResponse()
                    && schema.getOldSchema() != null
                    && schema.getNewSchema() != null
                    && schema.getOldSchema().getNullable() == null
                    && schema.getNewSchema().getNullable() != null) {
                causes.add(property + " may be null");
            }
            schema.getChangedProperties()
                    .forEach((name, part) -> findCauses(part, property + "/" + name, causes));
            parts.removeAll(schema.getChangedProperties().values());
        }
        parts.stream().filter(Objects::nonNull).forEach(it -> findCauses(it, property, causes));
    }

    /** An enum may grow only if the released document already declared it as open. */
    private static void dropAdditionsToOpenEnums(JsonNode before, JsonNode now) {
        if (before.has(OPEN_ENUM) && now.has(OPEN_ENUM)) {
            List<JsonNode> known = before.get(OPEN_ENUM).valueStream().toList();
            ((ArrayNode) now.get(OPEN_ENUM)).removeIf(it -> !known.contains(it));
        }
        before.forEachEntry((name, child) -> dropAdditionsToOpenEnums(child, now.path(name)));
        for (int i = 0; before.isArray() && i < before.size(); i++) {
            dropAdditionsToOpenEnums(before.get(i), now.path(i));
        }
    }

    private static OpenAPI parse(JsonNode document) {
        convertSchemas(document);
        document.get("paths").forEach(it -> moveParametersToOperations((ObjectNode) it));
        ((ObjectNode) document).put("openapi", "3.0.3");
        return new OpenAPIV3Parser().parseJsonNode(null, document).getOpenAPI();
    }

    /** The library ignores the parameters that all operations of a path share. */
    private static void moveParametersToOperations(ObjectNode path) {
        if (path.remove("parameters") instanceof ArrayNode shared) {
            path.valueStream()
                    .filter(it -> it.has("responses"))
                    .forEach(it -> it.withArrayProperty("parameters").addAll(shared));
        }
    }

    /** Rewrites schemas in the notation of OpenAPI 3.0, in which the library compares types. */
    private static void convertSchemas(JsonNode node) {
        node.forEach(OpenApiComparison::convertSchemas);
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        if (schema.has(OPEN_ENUM)) {
            schema.set("enum", schema.remove(OPEN_ENUM));
        }
        if (schema.get("type") instanceof ArrayNode types) {
            List<String> names =
                    types.valueStream()
                            .map(JsonNode::asText)
                            .filter(it -> !it.equals("null"))
                            .sorted()
                            .toList();
            schema.put("type", String.join("|", names));
            if (names.size() < types.size()) {
                schema.put("nullable", true);
            }
        }
        // The library matches only named alternatives, so each becomes an optional property.
        if (schema.remove("oneOf") instanceof ArrayNode alternatives) {
            for (int i = 0; i < alternatives.size(); i++) {
                schema.withObjectProperty("properties").set("oneOf" + i, alternatives.get(i));
            }
        }
    }
}
