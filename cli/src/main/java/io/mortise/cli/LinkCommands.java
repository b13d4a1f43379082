// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code link} commands. A link is a connector, so the {@code connector} commands apply too.
 */
@Command(
        name = "link",
        description = "Links: copies of another Kafka cluster's topics, with the same offsets.",
        mixinStandardHelpOptions = true,
        subcommands = {
            LinkCommands.Create.class,
            LinkCommands.Status.class,
            LinkCommands.Sync.class,
            LinkCommands.ExportRules.class,
            LinkMoveCommands.Check.class,
            LinkMoveCommands.Verify.class,
            LinkMoveCommands.Promote.class,
            LinkMoveCommands.Revert.class,
            LinkCommands.Delete.class
        })
final class LinkCommands {
    private static final String PLUGIN = "connector-kafka";
    private static final String TYPE = "link";

    private LinkCommands() {}

    /** Returns the connector with the given name, and fails if it is not a link. */
    static JsonNode link(ControlClient broker, String name) {
        JsonNode connector = broker.get("/connectors/" + BrokerCommand.encoded(name));
        if (!TYPE.equals(BrokerCommand.text(connector.path("settings"), "type"))) {
            throw CommandFailure.misused(
                    "'%s' is not a link, or its plugin is not running. See 'mortise connector status %1$s'"
                            .formatted(name));
        }
        return connector;
    }

    @Command(name = "create", description = "Creates a link and starts copying.")
    static final class Create extends NamedConnectorCommand {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "JSON, YAML or properties: the source's address, login and topics.")
        private @Nullable Path config;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "One setting; may be given again.")
        private Map<String, String> set = new LinkedHashMap<>();

        @Override
        void run(ControlClient broker) {
            ObjectNode body = ControlClient.MAPPER.createObjectNode();
            body.put("name", name).put("plugin", PLUGIN);
            ObjectNode settings = body.putObject("settings").put("type", TYPE);
            if (config != null) {
                ConnectorFile file = ConnectorFile.read(config);
                file.topics().forEach(body.putArray("topics")::add);
                file.settings().forEach(settings::put);
            }
            set.forEach(settings::put);
            if (!TYPE.equals(text(settings, "type"))) {
                throw CommandFailure.misused("the setting 'type' of a link must be 'link'");
            }
            ConnectorCommands.Create.create(broker, body, TYPE, out());
        }
    }

    @Command(name = "status", description = "Shows the lag of partitions, and the groups.")
    static final class Status extends NamedConnectorCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Override
        void run(ControlClient broker) {
            JsonNode link = link(broker, name);
            if (output.printed(plainOut(), link)) {
                return;
            }
            JsonNode status = link.path("status");
            out().println("source  " + text(link.path("settings"), "bootstrap.servers"));
            out().println("state   " + text(status, "state"));
            if (!text(status, "lastError").isEmpty()) {
                out().println("problem " + text(status, "lastError"));
            }
            ConnectorLag.print(status, "END", out());
            boolean groupsKnown = link.path("groupsKnown").asBoolean();
            if (link.has("groups")) {
                var groups = new Table("GROUP", groupsKnown ? "STATE" : "LAST KNOWN STATE");
                link.path("groups").forEach(it -> groups.row(text(it, "name"), text(it, "state")));
                groups.print(out());
            }
            if (!groupsKnown) {
                out().println("the state of the groups is unknown");
            }
            if (link.has("promoted")) {
                var promoted = new Table("TOPIC", "STATE", "TO COPY BACK");
                link.path("promoted")
                        .forEach(
                                it ->
                                        promoted.row(
                                                text(it, "topic"),
                                                text(it, "state"),
                                                text(it, "lag")));
                promoted.print(out());
            }
            out().println(
                            "not carried: groups outside source.groups, share groups, users, ACLs"
                                    + " and quotas. See 'mortise link export'");
        }
    }

    @Command(
            name = "sync",
            description = "Copies the offsets of groups now. Fails unless the named ones can move.")
    static final class Sync extends NamedConnectorCommand {
        @Option(
                names = "--group",
                paramLabel = "NAME",
                required = true,
                description = "A group whose consumers have stopped; may be given again.")
        private List<String> groups = List.of();

        @Override
        void run(ControlClient broker) {
            link(broker, name);
            ObjectNode request = ControlClient.MAPPER.createObjectNode();
            groups.forEach(request.putArray("groups")::add);
            broker.send("POST", path("/sync"), request);
            groups.forEach(it -> out().println("group '" + it + "' has the offsets of the source"));
        }
    }

    @Command(
            name = "export",
            description = "Prints the source's ACLs as a manifest, and names what is not carried.")
    static final class ExportRules extends NamedConnectorCommand {
        @Override
        void run(ControlClient broker) {
            String tenant = text(link(broker, name), "tenant");
            JsonNode access = broker.send("POST", path("/source-access"), null);
            PrintWriter out = plainOut();
            access.path("omissions")
                    .forEach(it -> out.println("# Not carried. " + Printable.line(it.asText())));
            // JSON is valid YAML, and quotes the names.
            out.println("tenant: " + TextNode.valueOf(tenant));
            if (!access.path("rules").isEmpty()) {
                out.println("rules:");
                access.path("rules").forEach(rule -> out.println("  - " + rule));
            }
            if (out.checkError()) {
                throw CommandFailure.refused("cannot write the export");
            }
        }
    }

    @Command(
            name = "delete",
            description = "Ends a link for good. Its topics stay, and become writable.")
    static final class Delete extends NamedConnectorCommand {
        @Option(
                names = "--force",
                description = "Also if 'link check' finds something that stays behind.")
        private boolean force;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            link(broker, name);
            guard.delete(this, broker, path(""), force);
            guard.printOutcome(this, "link '" + name + "' is removed, and its topics are writable");
        }
    }
}
