// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The {@code trace} commands, which record and show MQTT packets. */
@Command(
        name = "trace",
        description = "The packets of one MQTT client or topic filter, for a limited time.",
        mixinStandardHelpOptions = true,
        subcommands = {
            TraceCommands.Start.class,
            TraceCommands.List.class,
            TraceCommands.Show.class,
            TraceCommands.Stop.class,
            TraceCommands.Delete.class
        })
final class TraceCommands {
    private TraceCommands() {}

    @Command(name = "start", description = "Starts a trace of a client or of a topic filter.")
    static final class Start extends BrokerCommand {
        @Option(names = "--client", paramLabel = "ID", description = "All packets of this client.")
        private @Nullable String client;

        @Option(
                names = "--filter",
                paramLabel = "FILTER",
                description = "The messages and subscriptions that match this topic filter.")
        private @Nullable String filter;

        @Option(
                names = "--for",
                paramLabel = "DURATION",
                converter = Moment.DurationConverter.class,
                description = "How long the trace runs (default: 10m, at most 1d).")
        private @Nullable Duration duration;

        @Override
        void run(ControlClient broker) {
            ObjectNode request = ControlClient.MAPPER.createObjectNode();
            request.put("clientId", client).put("filter", filter);
            request.put("seconds", duration == null ? null : duration.toSeconds());
            JsonNode trace = broker.send("POST", "/traces", request.removeNulls());
            out().println(
                            "trace "
                                    + text(trace, "id")
                                    + " runs until "
                                    + ListCommand.time(trace, "ends"));
        }
    }

    @Command(name = "list", description = "Lists the running and the ended traces.")
    static final class List extends ListCommand {
        List() {
            super("traces", "ID", "CLIENT", "FILTER", "STATE", "UNTIL", "PACKETS");
        }

        @Override
        Object[] cells(JsonNode trace) {
            return new Object[] {
                text(trace, "id"),
                orDash(trace, "clientId"),
                orDash(trace, "filter"),
                trace.path("running").asBoolean() ? "running" : "ended",
                time(trace, "ends"),
                text(trace, "recorded")
            };
        }
    }

    /** The base class of commands that act on one trace. */
    @Command
    abstract static class OfTrace extends BrokerCommand {
        @Parameters(paramLabel = "ID", description = "As 'trace list' shows it.")
        private String id = "";

        final String path() {
            return "/traces/" + encoded(id);
        }
    }

    @Command(name = "show", description = "Prints the packets of a trace, one on each line.")
    static final class Show extends OfTrace {
        private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

        @Option(
                names = {"-f", "--follow"},
                description = "Prints new packets until the trace ends.")
        private boolean follow;

        @Override
        void run(ControlClient broker) {
            long last = 0;
            while (!out().checkError()) {
                JsonNode page = broker.get(path() + "?after=" + last);
                long missed = page.path("last").asLong() - last - page.path("packets").size();
                if (missed > 0) {
                    out().println(
                                    "("
                                            + missed
                                            + " older packets were discarded at the size limit)");
                }
                page.path("packets").forEach(packet -> out().println(Printable.line(line(packet))));
                last = page.path("last").asLong();
                if (!page.hasNonNull("next")) {
                    if (!follow || !page.path("running").asBoolean()) {
                        return;
                    }
                    out().flush();
                    LockSupport.parkNanos(POLL_NANOS);
                }
            }
        }

        /** Quotes the client's texts as JSON, so that they cannot imitate other fields. */
        private static String line(JsonNode packet) {
            var line =
                    new StringBuilder(
                            Instant.ofEpochMilli(packet.path("time").asLong()).toString());
            line.append(' ')
                    .append(packet.path("clientId"))
                    .append(' ')
                    .append(text(packet, "direction"));
            line.append(' ').append(text(packet, "type"));
            packet.path("fields")
                    .forEachEntry(
                            (name, value) ->
                                    line.append(' ').append(name).append('=').append(value));
            for (String name :
                    new String[] {"filters", "topic", "valueBytes", "value", "valueBase64"}) {
                if (packet.has(name)) {
                    line.append(' ').append(name).append('=').append(packet.get(name));
                }
            }
            return line.toString();
        }
    }

    @Command(name = "stop", description = "Ends a trace early and keeps its packets.")
    static final class Stop extends OfTrace {
        @Override
        void run(ControlClient broker) {
            out().println(
                            "trace "
                                    + text(broker.send("POST", path() + "/stop", null), "id")
                                    + " is stopped");
        }
    }

    @Command(name = "delete", description = "Ends a trace and discards its packets.")
    static final class Delete extends OfTrace {
        @Override
        void run(ControlClient broker) {
            broker.delete(path());
            out().println("the trace is deleted");
        }
    }
}
