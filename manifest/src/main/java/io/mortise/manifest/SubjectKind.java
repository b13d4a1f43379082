// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.List;

/**
 * The subjects of the schema registry, with their ids. Records need their schemas, so none is ever
 * pruned.
 */
final class SubjectKind implements Kind {
    static final SubjectKind INSTANCE = new SubjectKind();

    private static final int NOT_INSTALLED = 404;
    private static final int TOO_LARGE = 413;
    private static final int NOT_RUNNING = 503;

    private static final Field REFERENCES =
            Field.list(
                    "references",
                    "The versions that the schema uses.",
                    Field.required("name", "The type, file or address in the schema."),
                    Field.required("subject", "The subject that has it."),
                    Field.required("version", Field.Type.INTEGER, "The version of that subject."));

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The subject, or __GLOBAL for the registry's config."),
                    Field.choice(
                            "compatibility",
                            "The subject's own level. If omitted, it stays.",
                            "none",
                            "backward",
                            "backward_transitive",
                            "forward",
                            "forward_transitive",
                            "full",
                            "full_transitive"),
                    Field.optional(
                            "normalize",
                            Field.Type.FLAG,
                            "Whether schemas are compared in a normal form. If omitted, it stays."),
                    Field.list(
                            "versions",
                            "The versions to add. Others stay.",
                            Field.required("version", Field.Type.INTEGER, "Its number, from 1."),
                            Field.required("id", Field.Type.INTEGER, "The id that records hold."),
                            Field.optional(
                                    "deleted", Field.Type.FLAG, "True if it is soft-deleted."),
                            Field.optional(
                                    "guid", Field.Type.TEXT, "Default: derived from the schema."),
                            Field.choice(
                                    "schemaType", "Default: avro.", "avro", "json", "protobuf"),
                            REFERENCES,
                            Field.optional("metadata", Field.Type.TABLE, "Tags and properties."),
                            Field.required("schema", "The schema, as text.")));

    private SubjectKind() {}

    @Override
    public String name() {
        return "subject";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    public String uniqueKey(String tenant, Resource resource) {
        return tenant + "/" + resource.name();
    }

    /** Subjects refer to each other, so one request checks all, and one stores them. */
    @Override
    public void plan(Planner planner) {
        List<Planner.Validated> subjects;
        try {
            subjects = planner.validate(this, Math.max(1, planner.declared(this).size()));
        } catch (ApiException refused) {
            if (refused.status() != NOT_INSTALLED) {
                throw refused;
            }
            planner.refuse("subjects need the plugin schema-registry: " + refused.getMessage());
            return;
        }
        List<Change> changes = new ArrayList<>();
        ArrayNode bodies = JsonNodeFactory.instance.arrayNode();
        for (Planner.Validated subject : subjects) {
            JsonNode result = subject.result();
            List<String> details =
                    result.path("changes").valueStream().map(JsonNode::asText).toList();
            if (!details.isEmpty()) {
                var action =
                        result.path("created").asBoolean()
                                ? Change.Action.CREATE
                                : Change.Action.UPDATE;
                changes.add(planner.change(action, this, subject.resource().name(), details));
                bodies.add(subject.body());
            }
        }
        if (!changes.isEmpty()) {
            planner.add(
                    new Step(
                            Stage.SUBJECTS,
                            changes,
                            () -> planner.api().send("POST", "/subjects", bodies)));
        }
    }

    @Override
    public List<ObjectNode> export(TenantApi api, String prefix) {
        try {
            return api
                    .rows(AdminApi.withParameter("/subjects", "prefix", prefix), "subjects")
                    .stream()
                    .map(ObjectNode.class::cast)
                    .toList();
        } catch (ApiException refused) {
            if (refused.status() != NOT_INSTALLED) {
                throw refused;
            }
            return List.of();
        }
    }

    /** Returns true if an export lists the subjects as omitted after this refusal. */
    static boolean isOmittedAfter(ApiException refused) {
        return refused.status() == TOO_LARGE || refused.status() == NOT_RUNNING;
    }
}
