// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** AMQP's policies, or its operator policies, which limit a tenant as its quotas do. */
final class PolicyKind extends TopologyKind {
    static final PolicyKind OF_USERS = new PolicyKind(false);
    static final PolicyKind OF_OPERATORS = new PolicyKind(true);

    private static final String CONFINED =
            "a manifest that is applied to a chosen tenant cannot change its operator policies";

    /** The settings by which a policy deletes messages. */
    private static final List<String> LIMITS =
            List.of(
                    "expires",
                    "message-ttl",
                    "max-age",
                    "max-length",
                    "max-length-bytes",
                    "delivery-limit");

    private static final Comparator<JsonNode> BY_PRIORITY =
            Comparator.comparingLong(it -> it.path("priority").asLong());

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The policy's name."),
                    Field.required(
                            "pattern",
                            "A regular expression for the names of queues and exchanges."),
                    Field.choice(
                            "applyTo",
                            "Default: all.",
                            "all",
                            "queues",
                            "classic_queues",
                            "quorum_queues",
                            "streams",
                            "exchanges"),
                    Field.optional(
                            "priority",
                            Field.Type.INTEGER,
                            "Only the matching policy with the highest applies. Default: 0."),
                    new Field(
                            "definition",
                            Field.Type.TABLE,
                            true,
                            List.of(),
                            "All settings, such as max-length: 1000."));

    private final boolean operator;

    private PolicyKind(boolean operator) {
        this.operator = operator;
    }

    @Override
    public String name() {
        return operator ? "operator policy" : "policy";
    }

    @Override
    public String section() {
        return operator ? "operatorPolicies" : "policies";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    ObjectNode defaults() {
        return JsonNodeFactory.instance.objectNode().put("applyTo", "all").put("priority", 0);
    }

    @Override
    void compare(Planner planner) {
        boolean readOnly = operator && planner.isConfined();
        Map<String, JsonNode> stored = storedByName(planner.api());
        for (Planner.Validated policy :
                changed(planner.validate(this, BATCH_SIZE)).stream()
                        .sorted(
                                Comparator.comparing(
                                        Planner.Validated::body, BY_PRIORITY.reversed()))
                        .toList()) {
            JsonNode current = stored.get(policy.resource().name());
            String prefix = planner.prefixOf(this, policy.resource());
            if (readOnly) {
                planner.refuse(policy.resource(), "", CONFINED);
            } else if (!PolicyPattern.isConfinedTo(policy.resource().text("pattern"), prefix)) {
                planner.refuse(
                        policy.resource(),
                        "pattern",
                        "can match names outside the prefix: begin it with '%s', and put alternatives in parentheses"
                                .formatted(PolicyPattern.of(prefix)));
            } else if (hasUnsetPattern(policy, current)) {
                planner.refuse(
                        policy.resource(),
                        "pattern",
                        "is empty, as if a template's value were unset, so the limits would delete"
                                + " messages of all queues in the tenant. If you intend that, write"
                                + " '.*'");
            } else if (current == null) {
                planner.add(Stage.POLICIES, creation(planner, policy), guarded(planner, policy));
            } else {
                update(planner, policy, current);
            }
        }
        Map<String, JsonNode> remaining = remaining(planner);
        for (JsonNode policy : surplusByPriority(planner)) {
            String name = policy.path("name").asText();
            if (readOnly) {
                planner.warn(
                        "operator policy '%s' is not declared, but stays because %s"
                                .formatted(name, CONFINED));
            } else if (remaining.containsKey(name)) {
                planner.addDeletionOfData(
                        Stage.DELETE_POLICIES,
                        deletion(planner, name),
                        () -> delete(planner, name));
            } else {
                planner.add(Stage.DELETE_POLICIES, deletion(planner, name), delete(planner, name));
            }
        }
    }

    /** An empty pattern matches all names. It stays valid in the export of a whole tenant. */
    private static boolean hasUnsetPattern(Planner.Validated policy, @Nullable JsonNode current) {
        return current != null
                && !current.path("pattern").asText().isEmpty()
                && policy.resource().text("pattern").isEmpty()
                && hasLimits(policy.body());
    }

    private Runnable guarded(Planner planner, Planner.Validated policy) {
        String subject =
                "%s '%s' of tenant '%s' can shorten the retention of the queues that it matches"
                        .formatted(name(), policy.resource().name(), planner.api().tenant());
        return planner.guarded(
                policy.resource(), "definition", subject, "PUT", path(), policy.body());
    }

    private static boolean isForQueues(JsonNode policy) {
        return !policy.path("applyTo").asText().equals("exchanges");
    }

    private static boolean hasLimits(JsonNode policy) {
        return isForQueues(policy) && LIMITS.stream().anyMatch(policy.path("definition")::has);
    }

    private List<JsonNode> surplusByPriority(Planner planner) {
        return surplus(planner).stream()
                .map(storedByName(planner.api())::get)
                .sorted(BY_PRIORITY)
                .toList();
    }

    /**
     * Returns the policies that exist after an apply that may not delete data, by name. Patterns
     * are not compared, because only the broker evaluates them.
     */
    Map<String, JsonNode> remaining(Planner planner) {
        Map<String, JsonNode> remaining = storedByName(planner.api());
        List<JsonNode> surplus = surplusByPriority(planner);
        surplus.forEach(it -> remaining.remove(it.path("name").asText()));
        planner.declared(this).forEach(it -> remaining.put(it.name(), it.toJson()));
        boolean keepsQueues = !QueueKind.INSTANCE.surplus(planner).isEmpty();
        for (JsonNode policy : surplus) {
            if (isForQueues(policy)
                    && (keepsQueues
                            || remaining.values().stream()
                                    .anyMatch(it -> hidesLimit(policy, it)))) {
                remaining.put(policy.path("name").asText(), policy);
            }
        }
        return remaining;
    }

    /** Returns true if a queue could get a new limit from {@code other} without {@code policy}. */
    private static boolean hidesLimit(JsonNode policy, JsonNode other) {
        JsonNode own = policy.path("definition");
        JsonNode hidden = other.path("definition");
        return BY_PRIORITY.compare(policy, other) > 0
                && isForQueues(other)
                && LIMITS.stream()
                        .anyMatch(it -> hidden.has(it) && !isSame(hidden.path(it), own.path(it)));
    }

    private void update(Planner planner, Planner.Validated policy, JsonNode current) {
        ObjectNode wanted = withDefaults(policy.body());
        List<String> details =
                FIELDS.stream()
                        .map(Field::name)
                        .filter(it -> !isSame(current.path(it), wanted.path(it)))
                        .map(
                                it ->
                                        it
                                                + ": "
                                                + text(current.path(it))
                                                + " -> "
                                                + text(wanted.path(it)))
                        .toList();
        planner.add(
                Stage.POLICIES,
                planner.change(Change.Action.UPDATE, this, policy.resource().name(), details),
                guarded(planner, policy));
    }
}
