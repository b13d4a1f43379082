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
import java.util.Locale;

/** The {@code ban} commands, which keep MQTT clients from connecting. */
@Command(
        name = "ban",
        description = "MQTT clients, users and addresses that may not connect.",
        mixinStandardHelpOptions = true,
        subcommands = {BanCommands.List.class, BanCommands.Add.class, BanCommands.Remove.class})
final class BanCommands {
    private BanCommands() {}

    /** The property by which a ban selects clients. */
    enum Type {
        CLIENT,
        USER,
        ADDRESS
    }

    @Command(name = "list", description = "Lists the bans that have not expired.")
    static final class List extends ListCommand {
        List() {
            super("bans", "TYPE", "NAME", "UNTIL", "BY", "REASON");
        }

        @Override
        Object[] cells(JsonNode ban) {
            return new Object[] {
                text(ban, "type"),
                text(ban, "name"),
                time(ban, "expires"),
                orDash(ban, "by"),
                orDash(ban, "reason")
            };
        }
    }

    /** The base class of commands that act on one ban. */
    @Command
    abstract static class OfBan extends BrokerCommand {
        @Parameters(index = "0", paramLabel = "TYPE", description = "client, user or address.")
        private Type type = Type.CLIENT;

        @Parameters(
                index = "1",
                paramLabel = "NAME",
                description =
                        "A client id, a user name, an IP address or a network such as 10.0.0.0/8.")
        private String name = "";

        final String path() {
            return "/bans/" + type.name().toLowerCase(Locale.ROOT) + "/" + encoded(name);
        }

        final String describe(String shownName) {
            return type.name().toLowerCase(Locale.ROOT) + " '" + Printable.line(shownName) + "'";
        }

        final String name() {
            return name;
        }
    }

    @Command(name = "add", description = "Disconnects the matching clients and refuses them.")
    static final class Add extends OfBan {
        @Option(
                names = "--for",
                paramLabel = "DURATION",
                converter = Moment.DurationConverter.class,
                description = "How long the ban lasts, such as 10m or 7d (default: for ever).")
        private @Nullable Duration duration;

        @Option(names = "--reason", paramLabel = "TEXT", description = "A note for operators.")
        private String reason = "";

        @Override
        void run(ControlClient broker) {
            ObjectNode request = ControlClient.MAPPER.createObjectNode().put("reason", reason);
            if (duration != null) {
                request.put("seconds", duration.toSeconds());
            }
            JsonNode ban = broker.send("PUT", path(), request);
            String until = duration == null ? "" : " until " + ListCommand.time(ban, "expires");
            out().println(describe(text(ban, "name")) + " is banned" + until);
        }
    }

    @Command(name = "remove", description = "Removes a ban.")
    static final class Remove extends OfBan {
        @Override
        void run(ControlClient broker) {
            broker.delete(path());
            out().println("the ban of " + describe(name()) + " is removed");
        }
    }
}
