// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.List;

/** Builds the JSON Schema of a manifest's documents from the fields that the parser checks. */
public final class ManifestSchema {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private ManifestSchema() {}

    /** Returns the schema, in draft 7, which editors support best. */
    public static JsonNode toJson() {
        ObjectNode schema =
                JSON.objectNode()
                        .put("$schema", "http://json-schema.org/draft-07/schema#")
                        .put("title", "Mortise manifest");
        schema.setAll(object(Document.FIELDS));
        for (Kind kind : Kinds.ALL) {
            schema.withObjectProperty("properties")
                    .putObject(kind.section())
                    .put("type", "array")
                    .set("items", object(kind.fields()));
        }
        schema.putObject("patternProperties")
                .putObject("^" + Document.EXTENSION)
                .put("description", "Ignored; a place for anchors.");
        return schema;
    }

    private static ObjectNode object(List<Field> fields) {
        ObjectNode schema =
                JSON.objectNode().put("type", "object").put("additionalProperties", false);
        for (Field field : fields) {
            if (field.required()) {
                schema.withArrayProperty("required").add(field.name());
            }
            schema.withObjectProperty("properties")
                    .set(field.name(), of(field).put("description", field.description()));
        }
        return schema;
    }

    private static ObjectNode of(Field field) {
        ObjectNode schema = JSON.objectNode();
        if (!field.choices().isEmpty()) {
            field.choices().forEach(schema.putArray("enum")::add);
            return schema;
        }
        return switch (field.type()) {
            case TEXT, SECRET -> text();
            case COUNT -> schema.put("type", "integer").put("minimum", 1);
            case INTEGER -> schema.put("type", "integer");
            case TABLE -> schema.put("type", "object");
            case LIST -> schema.put("type", "array").set("items", object(field.members()));
            case FLAG -> schema.put("type", "boolean");
            case TEXTS -> schema.put("type", "array").set("items", text());
            case SETTINGS -> {
                ObjectNode setting = text();
                setting.withArrayProperty("type").add("array").add("object");
                yield schema.put("type", "object").set("additionalProperties", setting);
            }
        };
    }

    /**
     * Editors read {@code 010} as a number and {@code no} as a boolean, where the parser reads
     * text.
     */
    private static ObjectNode text() {
        ObjectNode schema = JSON.objectNode();
        schema.putArray("type").add("string").add("number").add("boolean");
        return schema;
    }
}
