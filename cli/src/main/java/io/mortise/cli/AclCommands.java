// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Locale;

/** The {@code acl} commands, which manage access rules. */
@Command(
        name = "acl",
        description = "Rules: who may do what. Deny wins.",
        mixinStandardHelpOptions = true,
        subcommands = {AclCommands.List.class, AclCommands.Add.class, AclCommands.Delete.class})
final class AclCommands {
    private AclCommands() {}

    @Command(name = "list", description = "Lists rules.")
    static final class List extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            var table =
                    new Table(
                            "ID",
                            "EFFECT",
                            "PRINCIPAL",
                            "HOST",
                            "OPERATION",
                            "RESOURCE",
                            "PATTERN",
                            "TYPE");
            for (JsonNode rule : broker.get("/rules").path("rules")) {
                table.row(
                        text(rule, "id"),
                        text(rule, "effect"),
                        text(rule, "principal"),
                        text(rule, "host"),
                        text(rule, "operation"),
                        text(rule, "resource"),
                        text(rule, "pattern"),
                        text(rule, "patternType"));
            }
            table.print(out());
        }
    }

    @Command(name = "add", description = "Adds a rule.")
    static final class Add extends BrokerCommand {
        @Option(names = "--deny", description = "Forbids instead of allowing.")
        private boolean deny;

        @Option(
                names = "--user",
                paramLabel = "NAME",
                description = "Whom the rule is for; * for everyone.")
        private @Nullable String user;

        @Option(
                names = "--user-group",
                paramLabel = "NAME",
                description = "The group of users that the rule is for, instead of --user.")
        private @Nullable String group;

        @Option(
                names = "--host",
                paramLabel = "ADDRESS",
                description = "Address or network, as 10.1.0.0/16 (default: any).")
        private String host = "*";

        @Option(
                names = "--operation",
                paramLabel = "NAME",
                description = "read, write, create, delete, alter, describe, ... (default: all).")
        private String operation = "all";

        @Option(
                names = "--resource",
                paramLabel = "TYPE",
                description =
                        "topic, group, transaction, cluster, queue, exchange, or all of these; for"
                            + " users of the HTTP API connector, plugin, user (default: topic).")
        private String resource = "topic";

        @Option(
                names = "--type",
                paramLabel = "TYPE",
                description =
                        "How the pattern is read: literal, prefix, filter, regex (default: literal,"
                                + " or filter with + or # in it).")
        private @Nullable String patternType;

        @Parameters(
                paramLabel = "PATTERN",
                description =
                        "Name, prefix, or MQTT topic filter. {user} stands for the user's name.")
        private String pattern = "";

        @Override
        void run(ControlClient broker) {
            broker.requireTenant();
            ObjectNode body =
                    ControlClient.MAPPER
                            .createObjectNode()
                            .put("effect", deny ? "DENY" : "ALLOW")
                            .put("principal", principal())
                            .put("host", host)
                            .put("operation", operation.toUpperCase(Locale.ROOT))
                            .put("resource", resource.toUpperCase(Locale.ROOT))
                            .put("pattern", pattern);
            if (patternType != null) {
                body.put("patternType", patternType.toUpperCase(Locale.ROOT));
            }
            JsonNode answer = showWarning(broker.send("POST", "/rules", body));
            for (JsonNode rule : answer.path("rules")) {
                said(rule);
            }
            if (answer.has("id")) {
                said(answer);
            }
            if (answer.path("first").asBoolean()) {
                out().println(
                                "Until now everybody could do everything; from now on clients may"
                                        + " do only what a rule allows.");
            }
        }

        private String principal() {
            if (user != null && group == null) {
                return user.startsWith("User:") ? user : "User:" + user;
            } else if (group != null && user == null) {
                return "Group:" + group;
            }
            throw CommandFailure.misused("give exactly one of --user and --user-group");
        }

        private void said(JsonNode rule) {
            out().println("rule " + text(rule, "id") + " is in force");
        }
    }

    @Command(name = "delete", description = "Removes rules.")
    static final class Delete extends BrokerCommand {
        @Parameters(paramLabel = "ID", arity = "1..*")
        private java.util.List<String> ids = java.util.List.of();

        @Override
        void run(ControlClient broker) {
            for (String id : ids) {
                showWarning(broker.delete("/rules/" + encoded(id)));
                out().println("rule " + id + " is removed");
            }
        }
    }
}
