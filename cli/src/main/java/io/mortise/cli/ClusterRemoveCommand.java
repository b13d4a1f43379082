// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** {@code mortise cluster remove}. */
@Command(
        name = "remove",
        description =
                "Removes a node or a journal group from the cluster, and waits for that. The nodes"
                        + " exit, and can return only with empty data directories.")
final class ClusterRemoveCommand extends BrokerCommand {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    @Spec private @Nullable CommandSpec command;

    @Parameters(
            arity = "0..1",
            paramLabel = "ID",
            description = "The node's id, as in 'mortise cluster status'.")
    private int nodeId;

    @Option(
            names = "--group",
            paramLabel = "N",
            description =
                    "Drains and removes a journal group. The drain continues without this command.")
    private @Nullable Integer group;

    @Option(
            names = "--force",
            description =
                    "With --group, for a group without a leader: gives up the records that none of"
                            + " its running nodes has.")
    private boolean force;

    @Mixin private GuardOptions guard = GuardOptions.quiet();

    @Override
    void run(ControlClient broker) {
        boolean hasNode =
                requireNonNull(command).commandLine().getParseResult().hasMatchedPositional(0);
        if (guard.isUsed() && !force) {
            throw CommandFailure.misused(
                    "--dry-run needs --group N and --force, and so does --confirm");
        } else if (group != null && !hasNode) {
            if (force) {
                LossPreview.print(this, broker, group, guard, MissingNode.getInstance());
            }
            if (!guard.isDryRun()) {
                removeGroup(broker, group);
            }
        } else if (hasNode && group == null && !force) {
            removeNode(broker, nodeId);
        } else {
            throw CommandFailure.misused(
                    "give either a node's ID, or --group N with or without --force");
        }
    }

    private void removeGroup(ControlClient broker, int id) {
        guard.deleteSilently(this, broker, "/cluster/groups/" + id, force);
        String shown = "";
        for (JsonNode status;
                !text(status = askForGroup(broker, id), "state").equals("removed"); ) {
            if (status.hasNonNull("reason") && !text(status, "reason").equals(shown)) {
                shown = text(status, "reason");
                out().println("the drain waits: " + shown);
                out().flush();
            }
            LockSupport.parkNanos(DRAIN_POLL_NANOS);
        }
        out().println(
                        "journal group "
                                + id
                                + " is removed"
                                + (force
                                        ? ". The audit log names any records that were given up"
                                        : ""));
        out().flush();
    }

    /** Only the active node answers. Returns a missing node while none does. */
    private static JsonNode askForGroup(ControlClient broker, int id) {
        try {
            return broker.get("/cluster/groups/" + id);
        } catch (CommandFailure failed) {
            if (failed.status() >= 400 && failed.status() <= 404) {
                throw failed;
            }
            return MissingNode.getInstance();
        }
    }

    private void removeNode(ControlClient broker, int id) {
        boolean own = broker.get("/cluster").path("node").path("id").asInt() == id;
        if (own && broker.isRemote()) {
            throw CommandFailure.misused(
                    "node "
                            + id
                            + " answers at this URL, and could not confirm its own removal: give"
                            + " the URL of another node");
        }
        try {
            broker.delete("/cluster/members/" + id);
        } catch (CommandFailure failed) {
            if (!own || !hasExited()) {
                throw failed;
            }
        }
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (own ? !hasExited() : isListed(broker, id)) {
            if (System.nanoTime() - deadline > 0) {
                throw CommandFailure.refused(
                        "node " + id + " is still leaving; see 'mortise cluster status'");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        out().println("node " + id + " is removed");
        out().flush();
    }

    /** The node that answers this command leaves a marker when it has been removed. */
    private boolean hasExited() {
        return Files.exists(directory().resolve("cluster/removed"));
    }

    private static boolean isListed(ControlClient broker, int id) {
        try {
            JsonNode status = broker.get("/cluster").path("replication");
            return Stream.of("members", "standbys")
                    .flatMap(it -> status.path(it).valueStream())
                    .anyMatch(it -> it.path("id").asInt() == id);
        } catch (CommandFailure reopening) {
            return true;
        }
    }
}
