// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.type;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SpecificationVersion;

import io.mortise.schemas.JsonSchemas;
import io.mortise.schemas.RegisteredSchema;

import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A JSON Schema. It reads another if every value that is valid there is valid here.
 *
 * @param references the texts of the schemas that it refers to, by name
 */
record JsonSchema(JsonNode root, Map<String, String> references) implements ParsedSchema {
    static JsonSchema parse(RegisteredSchema source) {
        JsonNode root = Json.read(source.text());
        SpecificationVersion draft = Subschema.draftOf(root);
        var faults = JsonSchemas.metaSchema(draft).validate(root);
        if (!faults.isEmpty()) {
            throw new IllegalArgumentException(
                    "it is not a valid JSON Schema: " + faults.getFirst());
        }
        JsonSchemas.compile(root, source.references(), draft);
        return new JsonSchema(root, source.references());
    }

    @Override
    public String text() {
        return root.toString();
    }

    @Override
    public String exactForm() {
        return text();
    }

    @Override
    public String normalForm() {
        return Json.sorted(root);
    }

    @Override
    public List<String> faultsReading(ParsedSchema other) {
        if (!(other instanceof JsonSchema writer)) {
            return List.of("the schemas are of different types");
        }
        String fault = new JsonInclusion().fault(Subschema.of(this), Subschema.of(writer));
        return fault == null ? List.of() : List.of(fault);
    }

    @Override
    public ValueReader reader(LongSupplier nanoTime) {
        return new JsonValidator(this, nanoTime);
    }
}
