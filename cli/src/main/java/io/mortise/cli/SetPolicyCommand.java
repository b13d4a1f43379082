// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The {@code exchange set-policy} command, which creates a policy or changes it in place. */
@Command(
        name = "set-policy",
        description = "Creates a policy, or changes the given parts of one in place.",
        footer = {"", "  mortise exchange set-policy limits --set max-length=50000"})
final class SetPolicyCommand extends BrokerCommand {
    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--pattern",
            paramLabel = "REGEX",
            description = "The names that it applies to. A new policy needs it.")
    private @Nullable String pattern;

    @Option(
            names = "--apply-to",
            paramLabel = "KIND",
            description =
                    "queues, exchanges, all, or a type of queues (default for a new policy:"
                            + " queues).")
    private @Nullable String applyTo;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "Only the highest matching policy applies.")
    private @Nullable Long priority;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "Removes a setting. May be repeated.")
    private List<String> removed = new ArrayList<>();

    @Option(names = "--operator", description = "An operator policy.")
    private boolean operator;

    @Option(
            names = "--force",
            description = "Accepts that new or lower limits discard queued messages.")
    private boolean force;

    @Mixin private GuardOptions guard = new GuardOptions();

    @Override
    void run(ControlClient broker) {
        String path = operator ? "/topology/operatorPolicies" : "/topology/policies";
        ObjectNode before =
                Objects.requireNonNullElseGet(
                        policies(broker, path).get(name), ControlClient.MAPPER::createObjectNode);
        if (before.isEmpty() && pattern == null) {
            throw CommandFailure.refused(
                    "there is no policy '"
                            + Printable.line(name)
                            + "'; give --pattern to create it");
        }
        ObjectNode after =
                before.isEmpty()
                        ? before.objectNode().put("name", name).put("applyTo", "queues")
                        : before.deepCopy();
        after.setAll(
                after.objectNode()
                        .put("pattern", pattern)
                        .put("applyTo", applyTo)
                        .put("priority", priority)
                        .removeNulls());
        ObjectNode definition = after.withObjectProperty("definition");
        definition.remove(removed);
        TypedValues.putAll(settings, definition);
        JsonNode answer = guard.send(this, broker, "PUT", path, guard.addTo(after, force, true));
        if (guard.isDryRun()) {
            return;
        }
        boolean changed = answer.path("changed").asBoolean();
        out().println(
                        "policy '"
                                + Printable.line(name)
                                + (changed ? "' is set" : "' is unchanged"));
    }

    private static Map<String, ObjectNode> policies(ControlClient broker, String path) {
        Map<String, ObjectNode> policies = new LinkedHashMap<>();
        for (JsonNode page = broker.get(path);
                ;
                page = broker.get(path + "?after=" + encoded(text(page, "next")))) {
            for (JsonNode policy : page.path("objects")) {
                policies.put(text(policy, "name"), (ObjectNode) policy);
            }
            if (text(page, "next").isEmpty()) {
                return policies;
            }
        }
    }
}
