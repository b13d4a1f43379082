// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;

/** {@code mortise cluster status}. */
@Command(
        name = "status",
        description =
                "Shows the nodes of the cluster as this node sees them. Exit code 1: no node is"
                        + " active.")
final class ClusterStatusCommand extends BrokerCommand {
    @Override
    void run(ControlClient broker) {
        JsonNode status = broker.get("/cluster").path("replication");
        if (status.isMissingNode()) {
            throw CommandFailure.refused(
                    "this broker is a single node: its mortise.yaml has no section 'cluster'");
        }
        var table = new Table("NODE", "ADDRESS", "ROLE", "IN SYNC", "COMMITTED", "VERSION");
        for (JsonNode member : status.path("members")) {
            long committed = member.path("commitIndex").asLong();
            table.row(
                    text(member, "id"),
                    text(member, "address"),
                    text(member, "role"),
                    member.path("inSync").asBoolean() ? "yes" : "no",
                    committed < 0 ? "" : committed,
                    text(member, "version"));
        }
        table.print(out());
        out().printf(
                        "%nterm %s; this node keeps the Raft log from entry %s%n",
                        text(status, "term"), text(status, "firstIndex"));
        status.path("warnings").forEach(it -> out().println("warning: " + it.asText()));
        out().flush();
        if (status.path("active").asInt() < 0) {
            throw CommandFailure.refused("no node is active");
        }
    }
}
