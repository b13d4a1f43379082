// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/** The {@code connector positions} command, which shows or changes a connector's positions. */
@Command(
        name = "positions",
        description = "Shows where a connector goes on, or changes that while it is paused.")
final class ConnectorPositions extends BrokerCommand {
    @Mixin private OutputFormat output = new OutputFormat();

    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--set",
            paramLabel = "PARTITION=POSITION",
            description =
                    "As they are shown; of sinks also 'earliest' and 'latest'. May be given again.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--reset", description = "Everything from the start.")
    private boolean reset;

    @Mixin private GuardOptions guard = new GuardOptions();

    @Override
    void run(ControlClient broker) {
        if (reset && !set.isEmpty()) {
            throw CommandFailure.misused("--set and --reset cannot be used together");
        } else if (guard.isUsed() && !reset && set.isEmpty()) {
            throw CommandFailure.misused("--dry-run and --confirm need --set or --reset");
        }
        String path = "/connectors/" + encoded(name) + "/positions";
        JsonNode answer;
        if (reset) {
            answer = guard.deleteSilently(this, broker, path, false);
        } else if (set.isEmpty()) {
            answer = broker.get(path);
        } else {
            ObjectNode body = ControlClient.MAPPER.createObjectNode();
            ObjectNode positions = body.putObject("positions");
            set.forEach(positions::put);
            answer = broker.send("PATCH", path, guard.addTo(body));
        }
        if (output.printed(plainOut(), answer)) {
            return;
        }
        var table = new Table("PARTITION", "POSITION");
        for (Map.Entry<String, JsonNode> position : answer.path("positions").properties()) {
            table.row(position.getKey(), position.getValue().asText());
        }
        table.print(out());
        guard.report(this, answer);
    }
}
