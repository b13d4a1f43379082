// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;

/** The {@code client} commands, which inspect and close client connections. */
@Command(
        name = "client",
        description = "Clients of all protocols that are connected.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ClientCommands.List.class,
            ClientCommands.Describe.class,
            ClientCommands.Close.class,
            ClientCommands.Events.class
        })
final class ClientCommands {
    private ClientCommands() {}

    @Command(name = "list", description = "Lists who is connected, from where and since when.")
    static final class List extends ListCommand {
        List() {
            super("clients", "NAME", "PROTOCOL", "ADDRESS", "USER", "TLS", "SINCE");
        }

        @Override
        Object[] cells(JsonNode client) {
            return new Object[] {
                orDash(client, "name"),
                text(client, "protocol"),
                text(client, "address"),
                orDash(client, "user"),
                client.path("tls").asBoolean() ? "yes" : "no",
                time(client, "since")
            };
        }
    }

    /** The base class of commands that act on one client. */
    @Command
    abstract static class OfClient extends BrokerCommand {
        @Parameters(
                paramLabel = "CLIENT",
                description = "Its name or its address, as 'client list' shows them.")
        private String client = "";

        /**
         * Returns the API path of the named client. Fails unless exactly one connection matches.
         */
        final String path(ControlClient broker) {
            var meant = new ArrayList<JsonNode>();
            String after = "";
            do {
                JsonNode page =
                        broker.get(
                                "/clients?search=" + encoded(client) + "&after=" + encoded(after));
                for (JsonNode row : page.path("clients")) {
                    if (client.equals(text(row, "name")) || client.equals(text(row, "address"))) {
                        meant.add(row);
                    }
                }
                after = text(page, "next");
            } while (!after.isEmpty());
            if (meant.isEmpty()) {
                throw CommandFailure.refused("no client '" + client + "' is connected");
            }
            if (meant.size() > 1) {
                var addresses = meant.stream().limit(10).map(it -> text(it, "address")).toList();
                throw CommandFailure.refused(
                        "%d connections are called '%s': name one by its address, such as %s"
                                .formatted(meant.size(), client, String.join(", ", addresses)));
            }
            return "/clients/" + encoded(text(meant.getFirst(), "id"));
        }

        final String client() {
            return client;
        }
    }

    @Command(name = "describe", description = "Shows what a client reads, and what is in flight.")
    static final class Describe extends OfClient {
        @Override
        void run(ControlClient broker) {
            JsonNode client = broker.get(path(broker));
            var facts = new Table("name", Printable.line(ListCommand.orDash(client, "name")));
            facts.row("protocol", text(client, "protocol"));
            facts.row("address", text(client, "address"));
            facts.row("user", ListCommand.orDash(client, "user"));
            facts.row("since", ListCommand.time(client, "since"));
            facts.row("in flight", text(client, "inFlight"));
            facts.row("will", ListCommand.orDash(client.path("will"), "topic"));
            client.path("details")
                    .properties()
                    .forEach(it -> facts.row(it.getKey(), it.getValue().asText()));
            for (JsonNode each : client.path("subscriptions")) {
                facts.row("reads", text(each, "name") + " (" + text(each, "detail") + ")");
            }
            facts.print(out());
        }
    }

    @Command(
            name = "close",
            description =
                    "Closes a client's connection; it may connect again. An MQTT will is"
                            + " published.")
    static final class Close extends OfClient {
        @Override
        void run(ControlClient broker) {
            broker.delete(path(broker));
            out().println("client '" + Printable.line(client()) + "' is closed");
        }
    }

    @Command(
            name = "events",
            description = "Shows whether the events of MQTT clients are stored, and where.",
            footer = {"", "Read the events with 'mortise consume mortise-client-events'."})
    static final class Events extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            JsonNode status = broker.get("/client-events");
            boolean enabled = status.path("enabled").asBoolean();
            var facts =
                    new Table("events", enabled ? "on" : "off (clients.events in mortise.yaml)");
            for (String member : new String[] {"topic", "stored", "queued", "dropped"}) {
                facts.row(member, text(status, member));
            }
            facts.row("last error", ListCommand.orDash(status, "lastError"));
            facts.print(out());
        }
    }
}
