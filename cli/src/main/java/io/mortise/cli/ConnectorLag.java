// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import static io.mortise.cli.BrokerCommand.text;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.PrintWriter;

/** Prints the lag of a connector or link by partition. */
final class ConnectorLag {
    private ConnectorLag() {}

    /**
     * Prints a table, or says that the lag is unknown.
     *
     * @param positionTitle the title of the column with the positions
     */
    static void print(JsonNode status, String positionTitle, PrintWriter out) {
        if (status.path("lag").isEmpty()) {
            out.println("the lag is unknown");
            return;
        }
        var table = new Table("TOPIC", "PARTITION", positionTitle, "LAG");
        for (JsonNode each : status.path("lag")) {
            table.row(
                    text(each, "topic"),
                    text(each, "partition"),
                    text(each, "position"),
                    lag(each));
        }
        table.print(out);
    }

    private static String lag(JsonNode partition) {
        return partition.hasNonNull("staleSeconds")
                ? "unknown (%s, %s ago)"
                        .formatted(
                                text(partition, "lag"),
                                AttentionLines.age(partition.path("staleSeconds").asLong()))
                : text(partition, "lag");
    }
}
