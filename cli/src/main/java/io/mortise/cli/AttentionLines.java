// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import static io.mortise.cli.BrokerCommand.text;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;

/** Prints the broker's list of what needs attention. */
final class AttentionLines {
    private AttentionLines() {}

    /** Returns no entries if the broker has no such list, or cannot supply it at present. */
    static List<JsonNode> read(ControlClient broker) {
        try {
            return broker.get("/attention").path("entries").valueStream().toList();
        } catch (CommandFailure _) {
            return List.of();
        }
    }

    static void print(JsonNode entry, PrintWriter out) {
        out.println(
                Printable.line(
                        "attention %s '%s', for %s: %s"
                                .formatted(
                                        text(entry, "kind"),
                                        text(entry, "name"),
                                        age(entry.path("ageSeconds").asLong()),
                                        text(entry, "cause"))));
        out.println("          " + Printable.line(text(entry, "remedy")));
    }

    private static String age(long seconds) {
        Duration age = Duration.ofSeconds(seconds);
        if (age.toMinutes() < 2) {
            return seconds + " s";
        }
        return age.toHours() < 2 ? age.toMinutes() + " min" : age.toHours() + " h";
    }
}
