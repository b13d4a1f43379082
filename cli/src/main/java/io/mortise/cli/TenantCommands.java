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

/** The {@code tenant} commands, which manage tenants. */
@Command(
        name = "tenant",
        description = "Tenants, which AMQP calls virtual hosts.",
        mixinStandardHelpOptions = true,
        subcommands = {
            TenantCommands.List.class,
            TenantCommands.Create.class,
            TenantCommands.Config.class,
            TenantCommands.Describe.class,
            TenantCommands.Delete.class
        })
final class TenantCommands {
    private static final String SET =
            "A quota: publish.bytes.per.second, consume.bytes.per.second, connections, partitions,"
                    + " stored.bytes, sessions, retained.messages, retained.bytes or delayed.bytes."
                    + " May be given again.";

    private TenantCommands() {}

    @Command(name = "list", description = "Lists tenants with their topics and users.")
    static final class List extends ListCommand {
        List() {
            super("tenants", "NAME", "TOPICS", "USERS");
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {text(row, "name"), text(row, "topics"), text(row, "users")};
        }
    }

    /** The base class of commands that act on one tenant. */
    @Command
    abstract static class OfTenant extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        final String path() {
            return "/tenants/" + encoded(name);
        }

        final String title() {
            return "tenant '" + name + "'";
        }
    }

    @Command(
            name = "create",
            description = "Creates an isolated tenant, or isolates one that is in use.")
    static final class Create extends OfTenant {
        @Option(names = "--set", paramLabel = "QUOTA=VALUE", description = SET)
        private Map<String, String> set = new LinkedHashMap<>();

        @Override
        void run(ControlClient broker) {
            ObjectNode body = ControlClient.MAPPER.createObjectNode();
            set.forEach((key, value) -> body.withObjectProperty("quotas").put(key, value));
            JsonNode tenant = showWarning(broker.send("PUT", path(), body));
            out().println(
                            title()
                                    + (tenant.path("changed").asBoolean()
                                            ? " is created"
                                            : " exists already")
                                    + (tenant.path("quotasChanged").asBoolean()
                                            ? "; its quotas are changed"
                                            : ""));
        }
    }

    @Command(name = "config", description = "Changes or removes quotas.")
    static final class Config extends OfTenant {
        @Option(names = "--set", paramLabel = "QUOTA=VALUE", description = SET)
        private Map<String, String> set = new LinkedHashMap<>();

        @Option(
                names = "--reset",
                paramLabel = "QUOTA",
                description = "Removes a quota. May be given again.")
        private java.util.List<String> reset = java.util.List.of();

        @Override
        void run(ControlClient broker) {
            if (set.isEmpty() && reset.isEmpty()) {
                throw CommandFailure.misused("nothing to change: give --set or --reset");
            }
            ObjectNode body = ControlClient.MAPPER.createObjectNode();
            ObjectNode quotas = body.putObject("quotas");
            set.forEach(quotas::put);
            reset.forEach(quotas::putNull);
            broker.send("PATCH", path(), body);
            out().println(title() + " is changed");
        }
    }

    @Command(name = "describe", description = "Shows what a tenant contains, and its quotas.")
    static final class Describe extends OfTenant {
        private static final String[] COUNTS = {
            "topics",
            "users",
            "rules",
            "connectors",
            "sessions",
            "queues",
            "groups",
            "exchanges",
            "policies"
        };

        @Override
        void run(ControlClient broker) {
            JsonNode tenant = broker.get(path());
            print("tenant", text(tenant, "name"));
            print("isolated", tenant.path("isolated").asBoolean() ? "yes" : "no");
            print("created", ListCommand.time(tenant, "created"));
            for (String count : COUNTS) {
                print(count, text(tenant, count));
            }
            out().println();
            printQuota("QUOTA", "USED", "LIMIT");
            for (Map.Entry<String, JsonNode> quota : tenant.path("quotas").properties()) {
                printQuota(
                        quota.getKey(),
                        quota.getValue().path("used").asText("-"),
                        quota.getValue().path("limit").asText("none"));
            }
        }

        private void printQuota(String name, String used, String limit) {
            out().println("%-26s%-16s%s".formatted(name, used, limit));
        }

        private void print(String label, String value) {
            out().println("%-11s%s".formatted(label, value));
        }
    }

    @Command(name = "delete", description = "Deletes an empty tenant.")
    static final class Delete extends OfTenant {
        @Option(
                names = "--force",
                description = "Even if it has retained messages, which are lost.")
        private boolean force;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            guard.delete(this, broker, path(), force);
            guard.printOutcome(this, title() + " is deleted");
        }
    }
}
