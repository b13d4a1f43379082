// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Locale;

/** The {@code storage} commands, which list log directories and check stored data. */
@Command(
        name = "storage",
        description = "What the storage engines keep.",
        mixinStandardHelpOptions = true,
        subcommands = {StorageCommands.List.class, StorageCommands.Check.class})
final class StorageCommands {
    private StorageCommands() {}

    @Command(
            name = "list",
            description =
                    "Lists the log directories with their free space. 'mortise status' shows"
                            + " alarms.")
    static final class List extends ListCommand {
        private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB"};

        List() {
            super("directories", "DIRECTORY", "PARTITIONS", "DISK SIZE", "FREE", "STATE");
        }

        @Override
        String target() {
            return "/storage";
        }

        private static String state(JsonNode row) {
            if (!row.path("online").asBoolean()) {
                return text(row, "reason");
            }
            return row.path("full").asBoolean() ? "full" : "in service";
        }

        static String size(JsonNode bytes) {
            if (!bytes.isNumber()) {
                return "-";
            }
            double value = bytes.asDouble();
            int unit = 0;
            for (; value >= 1000 && unit < UNITS.length - 1; unit++) {
                value /= 1000;
            }
            return String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "path"),
                text(row, "partitions"),
                size(row.path("totalBytes")),
                size(row.path("freeBytes")),
                state(row)
            };
        }
    }

    @Command(
            name = "check",
            description =
                    "Reads everything back and names what is damaged, while the broker goes on."
                        + " Exit code 1: there is damage, or a directory or engine cannot be read.")
    static final class Check extends BrokerCommand {
        @Parameters(
                paramLabel = "ENGINE",
                arity = "0..1",
                description = "One storage engine; all that can check if it is left out.")
        private String engine = "";

        @Override
        void run(ControlClient broker) {
            int problems = engine.isEmpty() ? checkAll(broker) : check(broker, engine);
            if (problems > 0) {
                throw CommandFailure.refused(
                        problems + " damaged or not checked; the listed data is not served");
            }
        }

        private int checkAll(ControlClient broker) {
            JsonNode storage = broker.get("/storage");
            int problems = 0;
            for (JsonNode row : storage.path("engines")) {
                String name = text(row, "engine");
                if (row.path("checkable").asBoolean()) {
                    problems += check(broker, name);
                } else {
                    out().println(name + " was not checked: the engine has no check");
                }
            }
            for (JsonNode name : storage.path("missingEngines")) {
                out().println(
                                name.asText()
                                        + " was not checked: topics need the engine, but it is not"
                                        + " running");
                problems++;
            }
            return problems;
        }

        private int check(ControlClient broker, String name) {
            JsonNode found = broker.send("POST", "/storage/" + encoded(name) + "/check", null);
            JsonNode problems = found.path("problems");
            JsonNode unchecked = found.path("unchecked");
            boolean unused = found.path("logs").asInt() == 0;
            if (engine.isEmpty() && unused && problems.isEmpty() && unchecked.isEmpty()) {
                // "no damage" from an unused engine would mislead scripts that search for it.
                out().println(name + ": no logs");
                return 0;
            }
            problems.forEach(problem -> out().println(line(problem)));
            out().println(
                            "%s: %s logs, %s bytes checked, %s"
                                    .formatted(
                                            name,
                                            text(found, "logs"),
                                            text(found, "bytes"),
                                            problems.isEmpty()
                                                    ? "no damage"
                                                    : problems.size() + " damaged"));
            unchecked.forEach(
                    it ->
                            out().println(
                                            "%s in %s: not checked: %s"
                                                    .formatted(
                                                            name,
                                                            text(it, "directory"),
                                                            text(it, "why"))));
            return problems.size() + unchecked.size();
        }

        private static String line(JsonNode problem) {
            String topic = text(problem, "topic");
            String log =
                    topic.isEmpty()
                            ? "unknown log"
                            : "topic '%s' partition %s"
                                    .formatted(topic, text(problem, "partition"));
            String offsets =
                    problem.path("fromOffset").asLong() < 0
                            ? ""
                            : ", offsets %s to %s"
                                    .formatted(
                                            text(problem, "fromOffset"),
                                            problem.path("toOffset").asLong() < 0
                                                    ? "?"
                                                    : String.valueOf(
                                                            problem.path("toOffset").asLong() - 1));
            return "%s, file %s in %s%s: %s. %s"
                    .formatted(
                            log,
                            text(problem, "file"),
                            text(problem, "directory"),
                            offsets,
                            text(problem, "problem"),
                            text(problem, "remedy"));
        }
    }
}
