// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code mortise cluster remove}. */
@Command(
        name = "remove",
        description =
                "Removes a node from the cluster, and waits for that. The node exits, and can"
                        + " return only with an empty data directory.")
final class ClusterRemoveCommand extends BrokerCommand {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    @Parameters(paramLabel = "ID", description = "The node's id, as in 'mortise cluster status'.")
    private int id;

    @Override
    void run(ControlClient broker) {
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
        while (own ? !hasExited() : isListed(broker)) {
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

    private boolean isListed(ControlClient broker) {
        try {
            return broker.get("/cluster")
                    .path("replication")
                    .path("members")
                    .valueStream()
                    .anyMatch(it -> it.path("id").asInt() == id);
        } catch (CommandFailure reopening) {
            return true;
        }
    }
}
