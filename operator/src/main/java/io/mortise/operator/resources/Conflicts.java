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
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares a resource with the others that name the same broker and tenant. Of two in a namespace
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
                prunedSections(resource.getSpec(), other.getSpec())
                        .forEach(section -> problems.add(pruningProblem(section, name(other))));
            }
        }
        return problems;
    }

    /**
     * Returns why a resource must not prune, given the resources of all namespaces. The rest of it
     * is still applied, because the author of another namespace may have no rights in the broker.
     */
    static List<FieldProblem> withOtherNamespaces(
            MortiseResources resource, List<MortiseResources> all) {
        JsonNode spec = resource.getSpec();
        if (!ResourcesSpec.prunes(spec)) {
            return List.of();
        }
        List<FieldProblem> problems = new ArrayList<>();
        for (MortiseResources other : all) {
            if (!namespace(other).equals(namespace(resource)) && sharesScope(resource, other)) {
                for (String section : prunedSections(spec, other.getSpec())) {
                    problems.add(pruningProblem(section, qualifiedName(other)));
                }
            }
        }
        problems.sort(Comparator.comparing(FieldProblem::toString));
        return problems;
    }

    /** Returns the resources of all namespaces that declare something which one would prune. */
    static List<String> overlaps(MortiseResources resource, List<MortiseResources> all) {
        if (!ResourcesSpec.prunes(resource.getSpec())) {
            return List.of();
        }
        return all.stream()
                .filter(it -> !qualifiedName(it).equals(qualifiedName(resource)))
                .filter(it -> sharesScope(resource, it))
                .filter(it -> !prunedSections(resource.getSpec(), it.getSpec()).isEmpty())
                .map(Conflicts::qualifiedName)
                .sorted()
                .toList();
    }

    /** Returns the sections in which pruning with one spec would delete an item of another. */
    private static List<String> prunedSections(JsonNode spec, JsonNode other) {
        Map<String, List<JsonNode>> theirs = ResourcesSpec.sections(other);
        List<String> pruned = new ArrayList<>();
        for (var entry : ResourcesSpec.sections(spec).entrySet()) {
            String section = entry.getKey();
            Set<JsonNode> mine =
                    entry.getValue().stream().map(Conflicts::identity).collect(Collectors.toSet());
            if (theirs.getOrDefault(section, List.of()).stream()
                    .anyMatch(it -> !mine.contains(identity(it)) && prunes(spec, section, it))) {
                pruned.add(section);
            }
        }
        return pruned;
    }

    private static FieldProblem pruningProblem(String section, String other) {
        return new FieldProblem(
                "spec." + section,
                "pruning would delete what the MortiseResources %s declares: give each its own prefix"
                        .formatted(other));
    }

    private static boolean sharesScope(MortiseResources resource, MortiseResources other) {
        try {
            return sharesBroker(resource, other)
                    && ResourcesSpec.tenant(resource.getSpec())
                            .equals(ResourcesSpec.tenant(other.getSpec()));
        } catch (InvalidSpec unknownBroker) {
            return namespace(other).equals(namespace(resource)); // It may mean this one.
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
        for (JsonNode item : theirs) {
            Integer position = positions.get(identity(item));
            if (position != null && younger && !item.equals(mine.get(position))) {
                problems.add(
                        new FieldProblem(
                                "spec." + section + "[" + position + "]",
                                "the older MortiseResources %s declares %s differently"
                                        .formatted(name(other), identity(item))));
            }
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

    private static boolean sharesBroker(MortiseResources resource, MortiseResources other) {
        BrokerAddress mine = BrokerAddress.parse(resource.getSpec().path("broker"));
        BrokerAddress theirs = BrokerAddress.parse(other.getSpec().path("broker"));
        return mine.key(namespace(resource)).equals(theirs.key(namespace(other)))
                || mine.isUrlOf(theirs, namespace(other))
                || theirs.isUrlOf(mine, namespace(resource));
    }

    private static String qualifiedName(MortiseResources resource) {
        return namespace(resource) + "/" + name(resource);
    }

    private static String namespace(MortiseResources resource) {
        return resource.getMetadata().getNamespace();
    }

    private static String name(MortiseResources resource) {
        return resource.getMetadata().getName();
    }
}
