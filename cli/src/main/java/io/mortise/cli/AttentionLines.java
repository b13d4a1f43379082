// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import static io.mortise.cli.BrokerCommand.text;

import com.fasterxml.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Formats the broker's list of what needs attention. */
final class AttentionLines {
    private AttentionLines() {}

    /**
     * Returns the lines to print. They say so if the broker cannot supply a current list.
     *
     * @param omittedAlarms the names of the alarms that the caller has printed already
     */
    static List<String> read(ControlClient broker, Set<String> omittedAlarms) {
        JsonNode list;
        try {
            list = broker.get("/attention");
        } catch (CommandFailure failure) {
            // A broker without the module for operations has no such list.
            return failure.status() == 404
                    ? List.of()
                    : List.of(Printable.line("attention unknown: " + failure.getMessage()));
        }
        List<String> lines = new ArrayList<>();
        if (list.has("staleSeconds")) {
            lines.add(
                    "attention unknown: the list has not been updated for "
                            + age(list.path("staleSeconds").asLong()));
        }
        for (JsonNode entry : list.path("entries")) {
            if (!text(entry, "kind").equals("alarm")
                    || !omittedAlarms.contains(text(entry, "name"))) {
                lines.add(summary(entry));
                lines.add("          " + Printable.line(text(entry, "remedy")));
            }
        }
        return lines;
    }

    private static String summary(JsonNode entry) {
        return Printable.line(
                "attention %s '%s', for %s: %s"
                        .formatted(
                                text(entry, "kind"),
                                text(entry, "name"),
                                age(entry.path("ageSeconds").asLong()),
                                text(entry, "cause")));
    }

    /** Formats a duration in its largest useful unit. */
    static String age(long seconds) {
        Duration age = Duration.ofSeconds(seconds);
        if (age.toMinutes() < 2) {
            return seconds + " s";
        }
        return age.toHours() < 2 ? age.toMinutes() + " min" : age.toHours() + " h";
    }
}
