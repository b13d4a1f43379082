// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The {@code connector} commands, which manage connectors. */
@Command(
        name = "connector",
        description = "Connectors: other systems to topics and back.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ConnectorTypes.Types.class,
            ConnectorTypes.Describe.class,
            CatalogCommands.Catalog.class,
            CatalogCommands.Install.class,
            CatalogCommands.Uninstall.class,
            ConnectorCommands.List.class,
            ConnectorTrials.Validate.class,
            ConnectorTrials.Test.class,
            ConnectorTrials.Try.class,
            ConnectorCommands.Create.class,
            ConnectorCommands.Update.class,
            ConnectorCommands.Status.class,
            ConnectorPositions.class,
            ConnectorCommands.Restart.class,
            ConnectorCommands.Replay.class,
            ConnectorCommands.Pause.class,
            ConnectorCommands.Resume.class,
            ConnectorCommands.Delete.class,
            ConnectorPoolCommand.class
        })
final class ConnectorCommands {
    /** The maximum number of status polls while waiting for a connector's first start attempt. */
    private static final int FIRST_ATTEMPT_LOOKS = 40;

    private static final long LOOK_NANOS = 50_000_000;

    private ConnectorCommands() {}

    @Command(name = "list", description = "Lists connectors.")
    static final class List extends BrokerCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Override
        void run(ControlClient broker) {
            JsonNode answer = broker.get("/connectors");
            if (output.printed(plainOut(), answer)) {
                return;
            }
            var table = new Table("NAME", "PLUGIN", "STATE", "WRITTEN", "REJECTED", "ERROR");
            for (JsonNode connector : answer.path("connectors")) {
                JsonNode status = connector.path("status");
                table.row(
                        text(connector, "name"),
                        text(connector, "plugin"),
                        text(status, "state"),
                        text(status, "written"),
                        text(status, "rejected"),
                        text(status, "lastError"));
            }
            table.print(out());
        }
    }

    @Command(
            name = "create",
            description =
                    "Creates a connector and starts it. A plugin that came with the broker is"
                            + " installed if need be.")
    static final class Create extends BrokerCommand {
        @Mixin private ConnectorInput input = new ConnectorInput();

        @Override
        void run(ControlClient broker) {
            ObjectNode body = input.body(null);
            create(broker, body, "connector", out());
        }

        /** Creates a connector, which the output calls by the given noun. */
        static void create(ControlClient broker, ObjectNode body, String noun, PrintWriter out) {
            install(broker, text(body, "plugin"), out);
            JsonNode connector = broker.send("POST", "/connectors", body);
            out.println(
                    "%s '%s' is created and %s"
                            .formatted(noun, text(body, "name"), state(broker, connector)));
        }

        private static void install(ControlClient broker, String plugin, PrintWriter out) {
            for (JsonNode offered : broker.get("/plugins").path("offered")) {
                if (offered.asText().equals(plugin)) {
                    JsonNode installed =
                            broker.send("POST", "/plugins?id=" + encoded(plugin), null);
                    out.println(
                            "plugin '%s' %s is installed"
                                    .formatted(plugin, text(installed, "version")));
                }
            }
        }
    }

    @Command(
            name = "update",
            description =
                    "Changes a connector in place; it goes on where it was. What is wrong changes"
                            + " nothing.")
    static final class Update extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(
                names = "--config",
                paramLabel = "FILE",
                description =
                        "As for create: all topics and settings anew; what it does not name is"
                                + " removed.")
        private @Nullable Path config;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "One setting; may be given again.")
        private Map<String, String> set = new LinkedHashMap<>();

        @Option(
                names = "--reset",
                paramLabel = "KEY",
                description = "Back to its default; may be given again.")
        private java.util.List<String> reset = java.util.List.of();

        @Option(names = "--topics", paramLabel = "NAME", split = ",", description = "Its topics.")
        private java.util.List<String> topics = java.util.List.of();

        @Option(
                names = "--adopt",
                description =
                        "Makes you its author, as every update does, even if nothing else changes.")
        private boolean adopt;

        @Override
        void run(ControlClient broker) {
            ObjectNode body = ControlClient.MAPPER.createObjectNode();
            ObjectNode settings = body.putObject("settings");
            if (config != null) {
                broker.get("/connectors/" + encoded(name))
                        .path("settings")
                        .fieldNames()
                        .forEachRemaining(settings::putNull);
                ConnectorFile file = ConnectorFile.read(config);
                file.topics().forEach(body.putArray("topics")::add);
                file.settings().forEach(settings::put);
            }
            set.forEach(settings::put);
            reset.forEach(settings::putNull);
            if (!topics.isEmpty()) {
                var list = body.putArray("topics");
                topics.forEach(list::add);
            }
            if (settings.isEmpty() && !body.has("topics") && !adopt) {
                throw CommandFailure.misused(
                        "nothing to change: give --config, --set, --reset, --topics or --adopt");
            }
            JsonNode connector = broker.send("PATCH", "/connectors/" + encoded(name), body);
            out().println(
                            "connector '%s' is changed and %s"
                                    .formatted(name, state(broker, connector)));
        }
    }

    /**
     * Waits briefly for a connector's first start attempt, and returns its state and last error.
     */
    private static String state(ControlClient broker, JsonNode connector) {
        JsonNode status = connector.path("status");
        for (int i = 0; i < FIRST_ATTEMPT_LOOKS && isStarting(status); i++) {
            LockSupport.parkNanos(LOOK_NANOS);
            status =
                    broker.get(
                                    "/connectors/"
                                            + BrokerCommand.encoded(
                                                    BrokerCommand.text(connector, "name")))
                            .path("status");
        }
        String trouble = BrokerCommand.text(status, "lastError");
        return BrokerCommand.text(status, "state") + (trouble.isEmpty() ? "" : ": " + trouble);
    }

    private static boolean isStarting(JsonNode status) {
        return BrokerCommand.text(status, "state").equals("STARTING");
    }

    @Command(name = "status", description = "Shows what a connector does, and how far it is.")
    static final class Status extends BrokerCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Override
        void run(ControlClient broker) {
            JsonNode connector = broker.get("/connectors/" + encoded(name));
            if (output.printed(plainOut(), connector)) {
                return;
            }
            JsonNode status = connector.path("status");
            out().println("name      " + text(connector, "name"));
            out().println("plugin    " + text(connector, "plugin"));
            for (Map.Entry<String, JsonNode> member : status.properties()) {
                if (member.getValue().isValueNode() && !member.getValue().isNull()) {
                    out().println("%-9s %s".formatted(member.getKey(), member.getValue().asText()));
                }
            }
            for (Map.Entry<String, JsonNode> counter : status.path("counters").properties()) {
                out().println("%-9s %s".formatted(counter.getKey(), counter.getValue().asText()));
            }
            status.path("lastRejected").forEach(it -> out().println("rejected: " + it.asText()));
            ConnectorLag.print(status, "POSITION", out());
            if (status.path("tasks").size() > 1 || isInPool(status.path("tasks"))) {
                printTasks(status.path("tasks"));
            }
        }

        private static boolean isInPool(JsonNode tasks) {
            return tasks.path(0).hasNonNull("node");
        }

        private void printTasks(JsonNode tasks) {
            boolean inPool = isInPool(tasks);
            var table =
                    inPool
                            ? new Table("TASK", "NODE", "STATE", "WRITTEN", "REJECTED", "ERROR")
                            : new Table("TASK", "STATE", "WRITTEN", "REJECTED", "ERROR");
            for (JsonNode task : tasks) {
                table.row(
                        Stream.of("task", "node", "state", "written", "rejected", "lastError")
                                .filter(it -> inPool || !it.equals("node"))
                                .map(it -> text(task, it))
                                .toArray());
            }
            table.print(out());
        }
    }

    @Command(name = "restart", description = "Starts a connector again, also a failed one.")
    static final class Restart extends NamedConnectorCommand {
        @Option(
                names = "--task",
                paramLabel = "N",
                description = "Only this one, counted from 0 as the status shows them.")
        private @Nullable Integer task;

        @Override
        void run(ControlClient broker) {
            String what = task == null ? "" : "/tasks/" + task;
            broker.send("POST", path(what + "/restart"), null);
            out().println(
                            "connector '%s'%s is restarted"
                                    .formatted(name, task == null ? "" : " task " + task));
        }
    }

    @Command(name = "replay", description = "Tries again what was rejected and kept.")
    static final class Replay extends Change {
        Replay() {
            super("replay", "tries its dead letters again");
        }
    }

    @Command(
            name = "pause",
            aliases = "stop",
            description = "Stops a connector; its position stays.")
    static final class Pause extends Change {
        Pause() {
            super("pause", "is paused");
        }
    }

    @Command(name = "resume", aliases = "start", description = "Lets a paused connector go on.")
    static final class Resume extends Change {
        Resume() {
            super("resume", "goes on");
        }
    }

    @Command(name = "delete", description = "Removes a connector; what it wrote stays.")
    static final class Delete extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            guard.delete(this, broker, "/connectors/" + encoded(name), false);
            guard.printOutcome(this, "connector '" + name + "' is removed");
        }
    }

    /** The base class of commands that POST a connector action without a body. */
    abstract static class Change extends BrokerCommand {
        private final String action;
        private final String done;

        @Parameters(paramLabel = "NAME")
        private String name = "";

        Change(String action, String done) {
            this.action = action;
            this.done = done;
        }

        @Override
        void run(ControlClient broker) {
            broker.send("POST", "/connectors/" + encoded(name) + "/" + action, null);
            out().println("connector '" + name + "' " + done);
        }
    }
}
