// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** The {@code audit} command, which prints the audit log. */
@Command(name = "audit", description = "Shows who changed what, the newest last.")
final class AuditCommand extends BrokerCommand {
    private static final int MAX_AT_ONCE = 1_000;

    @Option(names = "--user", paramLabel = "NAME", description = "Only what this user did.")
    private String user = "";

    @Option(names = "--limit", paramLabel = "N", description = "The newest N events (default: 50).")
    private int limit = 50;

    @Override
    void run(ControlClient broker) {
        var table = new Table("TIME", "USER", "ADDRESS", "STATUS", "REQUEST", "DETAILS");
        for (JsonNode event : events(broker).reversed()) {
            Instant time = Instant.ofEpochMilli(event.path("time").asLong());
            table.row(
                    time.truncatedTo(ChronoUnit.SECONDS).toString(),
                    text(event, "user"),
                    text(event, "address"),
                    text(event, "status"),
                    text(event, "method") + " " + text(event, "path"),
                    event.path("details").isEmpty() ? "" : event.path("details").toString());
        }
        table.print(out());
    }

    private List<JsonNode> events(ControlClient broker) {
        List<JsonNode> events = new ArrayList<>();
        String older = Long.toString(Long.MAX_VALUE);
        do {
            int count = Math.min(limit - events.size(), MAX_AT_ONCE);
            JsonNode page =
                    broker.get(
                            "/audit?limit="
                                    + count
                                    + "&before="
                                    + older
                                    + "&user="
                                    + encoded(user));
            page.path("events").forEach(events::add);
            older = text(page, "older");
        } while (!older.isEmpty() && events.size() < limit);
        return events;
    }
}
