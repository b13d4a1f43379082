// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code mortise cluster status}. */
@Command(
        name = "status",
        description =
                "Shows the nodes of the cluster as this node sees them. Exit code 1: no node is"
                        + " active.")
final class ClusterStatusCommand extends BrokerCommand {
    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            arity = "0..1",
            fallbackValue = "300",
            description =
                    "Waits until all nodes vote, are in sync and have loaded their state, so that"
                        + " one may be stopped (default: 300 s). Exit code 1: they are not in sync"
                        + " by then. On a standby, it waits for that node alone.")
    private @Nullable Integer waitSeconds;

    @Option(names = "--format", paramLabel = "FORMAT", description = "text (default) or json.")
    private String format = "text";

    @Override
    void run(ControlClient broker) {
        if (!format.equals("text") && !format.equals("json")) {
            throw CommandFailure.misused("--format must be text or json");
        }
        JsonNode cluster =
                poll(
                        broker,
                        "/cluster",
                        waitSeconds,
                        it -> !it.has("replication") || isPrepared(it));
        JsonNode status = cluster.path("replication");
        if (status.isMissingNode()) {
            throw CommandFailure.refused(
                    "this broker is a single node: its mortise.yaml has no section 'cluster'");
        }
        if (format.equals("json")) {
            plainOut().println(status.toPrettyString());
            plainOut().flush();
        } else {
            print(status);
        }
        if (status.path("active").asInt() < 0) {
            throw CommandFailure.refused("no node is active");
        }
        if (waitSeconds != null && !isInSync(cluster)) {
            throw CommandFailure.refused("not all nodes are in sync");
        }
    }

    private static boolean isPrepared(JsonNode cluster) {
        return isInSync(cluster)
                && (asStandby(cluster).isPresent()
                        || cluster.at("/replication/members")
                                .valueStream()
                                .noneMatch(it -> text(it, "standby").equals("loading")));
    }

    private static boolean isInSync(JsonNode cluster) {
        boolean ofMembers =
                cluster.at("/replication/members")
                        .valueStream()
                        .allMatch(it -> it.path("inSync").asBoolean() && isVoter(it));
        return cluster.at("/replication/active").asInt() >= 0
                && asStandby(cluster).map(it -> it.path("inSync").asBoolean()).orElse(ofMembers);
    }

    /** Returns the status of the answering node if that is a standby. */
    private static Optional<JsonNode> asStandby(JsonNode cluster) {
        return cluster.at("/replication/standbys")
                .valueStream()
                .filter(it -> it.path("id").equals(cluster.at("/node/id")))
                .findFirst();
    }

    private static boolean isVoter(JsonNode member) {
        return text(member, "membership").equals("voter");
    }

    private void print(JsonNode status) {
        var table =
                new Table("NODE", "ADDRESS", "ROLE", "IN SYNC", "COMMITTED", "VERSION", "STANDBY");
        for (JsonNode member : status.path("members")) {
            long committed = member.path("commitIndex").asLong();
            table.row(
                    text(member, "id"),
                    text(member, "address"),
                    text(member, "role")
                            + (isVoter(member) ? "" : " (" + text(member, "membership") + ")"),
                    member.path("inSync").asBoolean() ? "yes" : "no",
                    committed < 0 ? "" : committed,
                    text(member, "version"),
                    text(member, "standby"));
        }
        table.print(out());
        printStandbys(status.path("standbys"));
        printBrokerNodes(status.path("brokers"));
        printGroups(status.path("groups"));
        out().printf(
                        "%nterm %s; this node keeps the Raft log from entry %s%n",
                        text(status, "term"), text(status, "firstIndex"));
        out().println("feature level " + status.path("featureLevel").asInt(1));
        for (JsonNode member : status.path("members")) {
            JsonNode keys = member.path("keys");
            if (keys.size() > 1) {
                out().printf(
                                "node %s presents the key %s and also trusts %s%n",
                                text(member, "id"), keys.path(0).asText(), keys.path(1).asText());
            }
        }
        status.path("warnings").forEach(it -> out().println("warning: " + it.asText()));
        out().flush();
    }

    private void printStandbys(JsonNode nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        var table = new Table("STANDBY NODE", "ADDRESS", "ROLE", "LAG", "VERSION", "PROMOTABLE");
        for (JsonNode node : nodes) {
            JsonNode promotable = node.path("promotable");
            table.row(
                    text(node, "id"),
                    text(node, "address"),
                    text(node, "role"),
                    node.hasNonNull("lagSeconds")
                            ? String.format(
                                    Locale.ROOT, "%.1f s", node.path("lagSeconds").asDouble())
                            : "unknown",
                    text(node, "version"),
                    promotable.isNull() ? "unknown" : promotable.asBoolean() ? "yes" : "no");
        }
        out().println();
        table.print(out());
    }

    private void printGroups(JsonNode groups) {
        if (groups.isEmpty()) {
            return;
        }
        var table =
                new Table(
                        "JOURNAL GROUP",
                        "STATE",
                        "LEADER",
                        "NODES",
                        "IN SYNC",
                        "BYTES",
                        "COMMIT MS");
        for (JsonNode group : groups) {
            JsonNode members = group.path("members");
            table.row(
                    text(group, "id"),
                    group.hasNonNull("state") ? text(group, "state") : "registered",
                    text(group, "leader"),
                    members.valueStream()
                            .map(it -> text(it, "id"))
                            .collect(Collectors.joining(",")),
                    group.hasNonNull("leader")
                            ? members.valueStream()
                                    .filter(it -> it.path("inSync").asBoolean())
                                    .count()
                            : "",
                    text(group, "bytes"),
                    text(group, "commitMillis"));
        }
        out().println();
        table.print(out());
        for (JsonNode group : groups) {
            if (group.hasNonNull("reason")) {
                out().printf("journal group %s: %s%n", text(group, "id"), text(group, "reason"));
            }
        }
    }

    private void printBrokerNodes(JsonNode nodes) {
        if (nodes.isEmpty()) {
            return;
        }
        var table =
                new Table("BROKER NODE", "STATE", "CONNECTIONS", "RELAYED", "SESSIONS", "VERSION");
        for (JsonNode node : nodes) {
            JsonNode ready = node.path("ready");
            table.row(
                    text(node, "id"),
                    ready.isNull() ? "registered" : ready.asBoolean() ? "ready" : "not ready",
                    text(node, "connections"),
                    text(node, "relayedConnections"),
                    text(node, "sessions"),
                    text(node, "version"));
        }
        out().println();
        table.print(out());
        for (JsonNode node : nodes) {
            if (node.hasNonNull("remote")) {
                out().printf(
                                "object store of broker node %s: %s%n",
                                text(node, "id"), text(node, "remote"));
            }
        }
    }
}
