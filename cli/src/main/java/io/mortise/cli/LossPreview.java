// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;

/** Shows what a command that gives up lost packs would cost. */
final class LossPreview {
    private LossPreview() {}

    /**
     * Prints the preview. Unless it is a dry run, the command continues without one, for example on
     * a broker of an earlier release.
     *
     * @param group the journal group that is removed by force, or null
     * @param other the preview of what else the command does, which its bounds must cover
     */
    static void print(
            BrokerCommand command,
            ControlClient broker,
            @Nullable Integer group,
            GuardOptions guard,
            JsonNode other) {
        PrintWriter out = command.out();
        boolean dryRun = guard.isDryRun();
        try {
            JsonNode preview =
                    broker.send(
                            "POST",
                            "/remote/preview-loss" + (group == null ? "" : "?group=" + group),
                            null);
            print(preview, out);
            guard.printBounds(command, preview, other);
        } catch (CommandFailure failed) {
            if (dryRun) {
                throw failed;
            }
            out.println("cannot show what would be lost: " + failed.getMessage());
        }
        if (dryRun) {
            out.println("Nothing was changed. To proceed, omit --dry-run");
        }
        out.flush();
    }

    private static void print(JsonNode preview, PrintWriter out) {
        preview.path("lost").forEach(it -> out.println("would be lost: " + it.asText()));
        preview.path("unreachable")
                .forEach(it -> out.println(it.asText() + " does not answer, and may have them"));
        preview.path("unchecked").forEach(it -> out.println("not checked: " + it.asText()));
        out.println(preview.path("lostRecords").asLong() + " records would be lost");
    }
}
