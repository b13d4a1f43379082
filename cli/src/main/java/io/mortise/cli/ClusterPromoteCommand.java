// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** {@code mortise cluster promote}. */
@Command(
        name = "promote",
        description = {
            "Makes this standby the active node of a new cluster, and waits until it serves.",
            "Without --planned it is refused while a member answers, and needs --force or"
                    + " --confirm, because the last messages may be lost."
        })
final class ClusterPromoteCommand extends BrokerCommand {
    private static final int WAIT_SECONDS = (int) TimeUnit.MINUTES.toSeconds(5);

    @Option(
            names = "--planned",
            description =
                    "Switches from a working cluster without a loss. Its active node becomes a"
                            + " standby, and the other members exit.")
    private boolean planned;

    @Option(names = "--force", description = "Accepts the loss that --dry-run shows.")
    private boolean force;

    @Mixin private GuardOptions guard = new GuardOptions();

    @Override
    void run(ControlClient broker) {
        ObjectNode request = ControlClient.MAPPER.createObjectNode().put("planned", planned);
        JsonNode answer =
                GuardOptions.request(
                        this,
                        broker,
                        "POST",
                        "/cluster/promotion",
                        guard.addTo(request, force, false));
        answer.at("/loss/findings").forEach(it -> out().println(it.asText()));
        if (guard.isDryRun()) {
            out().println("this standby can be promoted; nothing is changed (--dry-run)");
            guard.printBounds(this, answer);
        } else {
            out().flush();
            awaitPromotion(broker);
        }
        JsonNode paused = answer.path("pausedConnectors");
        if (!paused.isEmpty()) {
            out().println(
                            "paused until 'mortise connector resume': "
                                    + paused.valueStream()
                                            .map(JsonNode::asText)
                                            .collect(Collectors.joining(", ")));
        }
        out().flush();
    }

    private void awaitPromotion(ControlClient broker) {
        JsonNode cluster =
                poll(broker, "/cluster", WAIT_SECONDS, it -> isActive(it) || isAbandoned(it));
        if (isAbandoned(cluster)) {
            throw CommandFailure.refused(
                    "the members have abandoned the switch and serve again, because this standby"
                            + " did not catch up in time");
        }
        if (!isActive(cluster)
                || !poll(broker, "/health", WAIT_SECONDS, it -> it.path("ready").asBoolean())
                        .path("ready")
                        .asBoolean()) {
            throw CommandFailure.refused("this node does not serve yet; see its log");
        }
        out().println(
                        "node "
                                + cluster.at("/node/id").asInt()
                                + " is active. It tolerates no failure until two nodes are added");
    }

    private static boolean isActive(JsonNode cluster) {
        return cluster.at("/replication/active").equals(cluster.at("/node/id"));
    }

    private boolean isAbandoned(JsonNode cluster) {
        return planned
                && cluster.at("/replication/standbys")
                        .valueStream()
                        .filter(it -> it.path("id").equals(cluster.at("/node/id")))
                        .anyMatch(it -> !it.path("switching").asBoolean());
    }
}
