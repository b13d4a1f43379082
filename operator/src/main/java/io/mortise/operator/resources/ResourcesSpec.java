// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.Pruning;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;
import io.mortise.operator.status.UnsetFields;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The spec of a {@link MortiseResources}: a manifest, and the operator's own fields.
 *
 * @param users the names of the declared users, in the order of the spec
 */
record ResourcesSpec(
        BrokerAddress broker,
        Pruning pruning,
        String tenant,
        Manifest manifest,
        List<String> users) {
    /** Each reference can cost a request to the API server in each pass. */
    static final int MAX_SECRET_REFERENCES = 500;

    /**
     * The fields of a section's items, except those whose stored values stay if they are omitted.
     */
    private static final Pattern RESET_IF_OMITTED =
            Pattern.compile(
                    "spec\\.\\w+\\[\\d+]\\.(?!(partitions|password|credential|signingSecret)$).+");

    private static final String REQUIRED_RULE_FIELDS = "requiredRuleFields";
    private static final List<String> OWN_FIELDS =
            List.of("broker", "prune", "deleteData", REQUIRED_RULE_FIELDS);
    private static final List<String> OPTIONAL_RULE_FIELDS =
            List.of("effect", "host", "resource", "patternType", "operation");

    /** The fields whose defaults would turn a rule into a grant of every operation. */
    private static final List<String> STATED_RULE_FIELDS = List.of("effect", "operation");

    private static final List<String> SECRET_FIELDS =
            List.of("password", "credential", "signingSecret");

    /**
     * Fields that hold names. Kubernetes' tools turn {@code no} into false and {@code 010} into 8.
     */
    private static final List<String> NAME_FIELDS =
            List.of(
                    "tenant",
                    "prefix",
                    "name",
                    "pattern",
                    "groups",
                    "topics",
                    "source",
                    "destination",
                    "routingKey");

    ResourcesSpec withoutPruning() {
        return new ResourcesSpec(broker, pruning.keepingOmitted(), tenant, manifest, users);
    }

    /** Checks the form of a resource, and throws {@link InvalidSpec} with all its problems. */
    static ResourcesSpec parse(MortiseResources resource) {
        ObjectNode json = (ObjectNode) resource.getSpec();
        List<FieldProblem> problems = new ArrayList<>();
        resource.unknownFields()
                .keySet()
                .forEach(
                        it ->
                                problems.add(
                                        new FieldProblem(
                                                it,
                                                "unknown field; the manifest belongs below"
                                                        + " 'spec'")));
        BrokerAddress broker = null;
        Manifest manifest = null;
        try {
            broker = BrokerAddress.parse(json.path("broker"));
        } catch (InvalidSpec invalid) {
            problems.addAll(invalid.problems());
        }
        checkDroppedFields(resource, problems);
        checkRequiredRuleFields(json, problems);
        checkNames(json, "spec", problems);
        sections(json)
                .forEach(
                        (section, items) -> {
                            for (int i = 0; i < items.size(); i++) {
                                checkNames(
                                        items.get(i), "spec." + section + "[" + i + "]", problems);
                            }
                        });
        checkUsers(sections(json).getOrDefault("users", List.of()), problems);
        checkConnectors(sections(json).getOrDefault("connectors", List.of()), problems);
        try {
            // The login's rights confine the resource. Manifest.inTenant would also forbid quotas.
            ObjectNode document = json.deepCopy().remove(OWN_FIELDS);
            manifest =
                    Manifest.of(
                            "spec",
                            document.has("tenant")
                                    ? document
                                    : document.put("tenant", tenant(json)));
        } catch (InvalidManifestException invalid) {
            problems.addAll(InvalidSpec.problemsOf(invalid));
        }
        if (broker == null || manifest == null || !problems.isEmpty()) {
            throw new InvalidSpec(problems);
        }
        return new ResourcesSpec(
                broker,
                pruning(json),
                tenant(json),
                manifest,
                json.path("users").valueStream().map(it -> it.path("name").asText()).toList());
    }

    /** The default is not the login's tenant, so that a changed Secret cannot move the resource. */
    static String tenant(JsonNode spec) {
        return spec.path("tenant").asText("default");
    }

    static boolean prunes(JsonNode spec) {
        return spec.path("prune").asBoolean();
    }

    /** Returns the items of each section of a spec, which need not be valid. */
    static Map<String, List<JsonNode>> sections(JsonNode spec) {
        Map<String, List<JsonNode>> sections = new LinkedHashMap<>();
        spec.forEachEntry(
                (key, value) -> {
                    if (value.isArray() && !key.startsWith("x-") && !OWN_FIELDS.contains(key)) {
                        sections.put(key, value.valueStream().toList());
                    }
                });
        return sections;
    }

    private static Pruning pruning(JsonNode spec) {
        return new Pruning(prunes(spec), spec.path("deleteData").asBoolean());
    }

    /** The defaults include the whole tenant, {@code effect: allow} and {@code operation: all}. */
    private static void checkDroppedFields(MortiseResources resource, List<FieldProblem> problems) {
        for (String field : UnsetFields.of(resource.getMetadata(), resource.getSpec())) {
            if (field.equals("spec.tenant")
                    || (field.equals("spec.prefix") && prunes(resource.getSpec()))
                    || RESET_IF_OMITTED.matcher(field).matches()) {
                problems.add(new FieldProblem(field, UnsetFields.MESSAGE));
            }
        }
    }

    /**
     * A merge patch, such as that of a client-side {@code helm upgrade}, leaves no trace of a
     * dropped field. The operator can detect the loss only if the field is required.
     */
    private static void checkRequiredRuleFields(JsonNode spec, List<FieldProblem> problems) {
        JsonNode required = spec.path(REQUIRED_RULE_FIELDS);
        List<String> fields =
                Stream.concat(
                                STATED_RULE_FIELDS.stream(),
                                required.valueStream().map(JsonNode::asText))
                        .distinct()
                        .toList();
        if (!(required.isArray() || required.isMissingNode())
                || !OPTIONAL_RULE_FIELDS.containsAll(fields)) {
            problems.add(
                    new FieldProblem(
                            "spec." + REQUIRED_RULE_FIELDS,
                            "must be a list with some of "
                                    + String.join(", ", OPTIONAL_RULE_FIELDS)));
            return;
        }
        List<JsonNode> rules = sections(spec).getOrDefault("rules", List.of());
        for (int i = 0; i < rules.size(); i++) {
            for (String field : fields) {
                if (!rules.get(i).has(field)) {
                    problems.add(
                            new FieldProblem(
                                    "spec.rules[" + i + "]." + field,
                                    "is missing or has no value, but every rule must state it"));
                }
            }
        }
    }

    private static void checkNames(JsonNode mapping, String path, List<FieldProblem> problems) {
        for (String field : NAME_FIELDS) {
            JsonNode value = mapping.path(field);
            if ((value.isArray() ? value.valueStream() : Stream.of(value))
                    .anyMatch(it -> it.isBoolean() || it.isNumber())) {
                problems.add(
                        new FieldProblem(
                                path + "." + field,
                                "needs quotes: Kubernetes has read a name as a number or a"
                                        + " boolean"));
            }
        }
    }

    private static void checkUsers(List<JsonNode> users, List<FieldProblem> problems) {
        int references = 0;
        for (int i = 0; i < users.size(); i++) {
            for (String field : SECRET_FIELDS) {
                JsonNode value = users.get(i).path(field);
                if (NamespaceSecrets.isReference(value.asText())) {
                    references++;
                } else if (!value.isMissingNode()) {
                    problems.add(
                            new FieldProblem(
                                    "spec.users[" + i + "]." + field,
                                    "must have the form ${secret:NAME:KEY}, and name a Secret in"
                                            + " this resource's namespace"));
                }
            }
        }
        if (references > MAX_SECRET_REFERENCES) {
            problems.add(
                    new FieldProblem(
                            "spec.users",
                            "has more than "
                                    + MAX_SECRET_REFERENCES
                                    + " references to Secrets: split the resource"));
        }
    }

    private static void checkConnectors(List<JsonNode> connectors, List<FieldProblem> problems) {
        for (int i = 0; i < connectors.size(); i++) {
            if (connectors.get(i).path("settings").toString().contains("${secret:")) {
                problems.add(
                        new FieldProblem(
                                "spec.connectors[" + i + "].settings",
                                "the broker resolves a connector's references, and cannot read"
                                        + " Secrets: give its pods the Secret, and write"
                                        + " ${env:MORTISE_SECRET_NAME}"));
            }
        }
    }
}
