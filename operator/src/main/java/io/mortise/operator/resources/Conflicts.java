// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.databind.JsonNode;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares a resource with the others of its namespace that name the same broker and tenant. Of two
 * that declare something differently, the younger yields. One that would prune what another
 * declares always yields. The others need not be valid, so that a typing error exposes nothing to
 * pruning.
 */
final class Conflicts {
    private static final Comparator<ObjectMeta> BY_AGE =
            Comparator.comparing(ObjectMeta::getCreationTimestamp)
                    .thenComparing(ObjectMeta::getName);

    private Conflicts() {}

    /** Returns why a valid resource must not be applied, given all resources of its namespace. */
    static List<FieldProblem> of(MortiseResources resource, List<MortiseResources> namespace) {
        List<FieldProblem> problems = new ArrayList<>();
        for (MortiseResources other :
                namespace.stream()
                        .sorted(Comparator.comparing(MortiseResources::getMetadata, BY_AGE))
                        .toList()) {
            if (!name(other).equals(name(resource)) && sharesScope(resource, other)) {
                Map<String, List<JsonNode>> theirs = ResourcesSpec.sections(other.getSpec());
                ResourcesSpec.sections(resource.getSpec())
                        .forEach(
                                (section, items) ->
                                        compare(
                                                resource,
                                                other,
                                                section,
                                                items,
                                                theirs.getOrDefault(section, List.of()),
                                                problems));
            }
        }
        return problems;
    }

    private static boolean sharesScope(MortiseResources resource, MortiseResources other) {
        try {
            return brokerKey(resource).equals(brokerKey(other))
                    && ResourcesSpec.tenant(resource.getSpec())
                            .equals(ResourcesSpec.tenant(other.getSpec()));
        } catch (InvalidSpec unknownBroker) {
            return true; // It may mean this one.
        }
    }

    private static void compare(
            MortiseResources resource,
            MortiseResources other,
            String section,
            List<JsonNode> mine,
            List<JsonNode> theirs,
            List<FieldProblem> problems) {
        Map<JsonNode, Integer> positions = new HashMap<>();
        for (int i = 0; i < mine.size(); i++) {
            positions.put(identity(mine.get(i)), i);
        }
        boolean younger = BY_AGE.compare(resource.getMetadata(), other.getMetadata()) > 0;
        boolean pruned = false;
        for (JsonNode item : theirs) {
            Integer position = positions.get(identity(item));
            if (position == null) {
                pruned |= prunes(resource.getSpec(), section, item);
            } else if (younger && !item.equals(mine.get(position))) {
                problems.add(
                        new FieldProblem(
                                "spec." + section + "[" + position + "]",
                                "the older MortiseResources %s declares %s differently"
                                        .formatted(name(other), identity(item))));
            }
        }
        if (pruned) {
            problems.add(
                    new FieldProblem(
                            "spec." + section,
                            "pruning would delete what the MortiseResources %s declares: give each its own prefix"
                                    .formatted(name(other))));
        }
    }

    /** An item without a name, such as a rule, is identified by its content. */
    private static JsonNode identity(JsonNode item) {
        return item.has("name") ? item.get("name") : item;
    }

    /** Returns true if pruning with this spec would delete an item that the spec lacks. */
    private static boolean prunes(JsonNode spec, String section, JsonNode item) {
        String name =
                switch (section) {
                    case "rules" -> item.path("principal").asText().replaceFirst("^\\w+:", "");
                    case "bindings" -> item.path("destination").asText();
                    default -> item.path("name").asText();
                };
        return ResourcesSpec.prunes(spec)
                && !section.equals("tenants")
                && name.startsWith(spec.path("prefix").asText());
    }

    private static String brokerKey(MortiseResources resource) {
        return BrokerAddress.parse(resource.getSpec().path("broker"))
                .key(resource.getMetadata().getNamespace());
    }

    private static String name(MortiseResources resource) {
        return resource.getMetadata().getName();
    }
}
