// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code plugin} commands, which manage the plugins of a running broker. */
@Command(
        name = "plugin",
        description = "Plugins: what runs, and what comes and goes.",
        mixinStandardHelpOptions = true,
        subcommands = {
            PluginCommands.List.class,
            PluginCommands.Install.class,
            PluginCommands.Upgrade.class,
            PluginCommands.Rollback.class,
            PluginCommands.Start.class,
            PluginCommands.Stop.class,
            PluginCommands.Uninstall.class,
            PluginCommands.Verify.class,
            PluginCommands.Doctor.class
        })
final class PluginCommands {
    private PluginCommands() {}

    /** Returns the query parameters that describe an uploaded file: its name and signature. */
    private static String upload(Path file) {
        String name = BrokerCommand.encoded(String.valueOf(file.getFileName()));
        return "file=" + name + SignatureFile.query(file);
    }

    /** Prints a plugin's new state, and its note if it has one. */
    private static void print(BrokerCommand command, JsonNode plugin, String what) {
        command.out()
                .println(
                        "plugin '%s' %s is %s"
                                .formatted(
                                        BrokerCommand.text(plugin, "id"),
                                        BrokerCommand.text(plugin, "version"),
                                        what));
        String note = BrokerCommand.text(plugin, "note");
        if (!note.isEmpty()) {
            command.out().println(note);
        }
        String others = otherNodes(plugin);
        if (!others.isEmpty()) {
            command.out().println(others);
        }
    }

    /** Prints a plugin that was started, or fails if it has failed on another node. */
    private static void printStarted(BrokerCommand command, JsonNode plugin) {
        if (plugin.path("nodes")
                .valueStream()
                .anyMatch(it -> BrokerCommand.text(it, "state").equals("FAILED"))) {
            throw CommandFailure.refused(
                    "plugin '%s' is installed and runs on the active node, but has failed on another node: %s%nCorrect the cause. Then restart that node, or run 'plugin stop' and 'plugin start'"
                            .formatted(BrokerCommand.text(plugin, "id"), otherNodes(plugin)));
        }
        print(command, plugin, "active");
    }

    /** Prints a plugin whose version was changed, and what became of its connections. */
    private static void printReplaced(BrokerCommand command, JsonNode plugin) {
        print(command, plugin, BrokerCommand.text(plugin, "state").toLowerCase(Locale.ROOT));
        JsonNode connections = plugin.path("connections");
        if (connections.isObject()) {
            String reason = BrokerCommand.text(connections, "reason");
            command.out()
                    .println(
                            "connections: %s kept, %s closed%s"
                                    .formatted(
                                            connections.path("kept").asText(),
                                            connections.path("closed").asText(),
                                            reason.isEmpty() ? "" : ", because " + reason));
        }
    }

    /** Names the nodes of a cluster that lack a plugin, cannot run it or have another version. */
    private static String otherNodes(JsonNode plugin) {
        return plugin.path("nodes")
                .valueStream()
                .filter(
                        it ->
                                !it.path("version").equals(plugin.path("version"))
                                        || (it.hasNonNull("reason")
                                                && !it.path("reason")
                                                        .equals(plugin.path("reason"))))
                .map(
                        it ->
                                "node "
                                        + it.path("id").asInt()
                                        + ": "
                                        + it.path(it.hasNonNull("reason") ? "reason" : "version")
                                                .asText())
                .collect(Collectors.joining("; "));
    }

    @Command(name = "list", description = "Lists plugins with their states.")
    static final class List extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            var table = new Table("ID", "KIND", "VERSION", "STATE", "SIGNED BY", "NOTE");
            for (JsonNode plugin : broker.get("/plugins").path("plugins")) {
                table.row(
                        text(plugin, "id"),
                        text(plugin, "kind"),
                        text(plugin, "version"),
                        text(plugin, "state"),
                        plugin.path("shipped").asBoolean() ? "(shipped)" : text(plugin, "signer"),
                        notes(plugin));
            }
            table.print(out());
        }

        private static String notes(JsonNode plugin) {
            String reason = text(plugin, "reason");
            String available = text(plugin, "availableVersion");
            String replaced = text(plugin, "replacedVersion");
            return Stream.of(
                            reason.isEmpty() ? text(plugin, "note") : reason,
                            plugin.path("pinned").asBoolean() ? "pinned" : "",
                            available.isEmpty() ? "" : "the newer " + available + " is available",
                            replaced.isEmpty() ? "" : "replaces the installed " + replaced,
                            otherNodes(plugin))
                    .filter(note -> !note.isEmpty())
                    .collect(Collectors.joining("; "));
        }
    }

    /** The help text of a bundle argument: the id of a shipped plugin, or otherwise a file. */
    private static final String BUNDLE =
            "A jar, whose signature is taken from FILE.sig if there is one; or the id of a plugin"
                + " that came with the broker, such as connector-mongodb. A jar is pinned; a plugin"
                + " that is named by its id follows upgrades of the broker.";

    /** Uploads a jar, or sends the id of a plugin that is shipped with the broker. */
    private static JsonNode bring(ControlClient broker, String query, String bundle) {
        Path file = Path.of(bundle);
        return !bundle.matches("[a-z0-9-]+") || Files.exists(file)
                ? broker.upload("/plugins?" + query + upload(file), file)
                : broker.send("POST", "/plugins?" + query + "id=" + bundle, null);
    }

    @Command(name = "install", description = "Installs a bundle and starts it.")
    static final class Install extends BrokerCommand {
        @Parameters(paramLabel = "FILE|ID", description = BUNDLE)
        private String bundle = "";

        @Override
        void run(ControlClient broker) {
            printStarted(this, bring(broker, "", bundle));
        }
    }

    @Command(
            name = "upgrade",
            description = "Puts another version of a plugin in the place of the one that runs.")
    static final class Upgrade extends BrokerCommand {
        @Parameters(paramLabel = "FILE|ID", description = BUNDLE)
        private String bundle = "";

        @Override
        void run(ControlClient broker) {
            printReplaced(this, bring(broker, "upgrade=true&", bundle));
        }
    }

    @Command(
            name = "rollback",
            description = "Returns a plugin to the version that it had before its last upgrade.")
    static final class Rollback extends BrokerCommand {
        @Parameters(paramLabel = "ID")
        private String id = "";

        @Override
        void run(ControlClient broker) {
            printReplaced(this, broker.send("POST", "/plugins/" + encoded(id) + "/rollback", null));
        }
    }

    @Command(name = "start", description = "Starts a stopped or failed plugin.")
    static final class Start extends BrokerCommand {
        @Parameters(paramLabel = "ID")
        private String id = "";

        @Override
        void run(ControlClient broker) {
            String path = "/plugins/" + encoded(id) + "/start";
            printStarted(this, broker.send("POST", path, null));
        }
    }

    @Command(name = "stop", description = "Stops a plugin; it stays stopped over a restart.")
    static final class Stop extends BrokerCommand {
        @Parameters(paramLabel = "ID")
        private String id = "";

        @Override
        void run(ControlClient broker) {
            String path = "/plugins/" + encoded(id) + "/stop";
            print(this, broker.send("POST", path, null), "stopped");
        }
    }

    @Command(name = "uninstall", description = "Stops a plugin and removes it.")
    static final class Uninstall extends BrokerCommand {
        @Parameters(paramLabel = "ID")
        private String id = "";

        @Option(
                names = "--force",
                description =
                        "Also if connectors or topics need it: they stay, and wait until it is"
                                + " back.")
        private boolean force;

        @Override
        void run(ControlClient broker) {
            String path = "/plugins/" + encoded(id) + (force ? "?force=true" : "");
            print(this, broker.delete(path), "uninstalled");
        }
    }

    @Command(
            name = "verify",
            description =
                    "Says what is wrong with a bundle: descriptor, SPI, imports, providers,"
                            + " missing classes, licences, signature. Nothing of it is loaded.")
    static final class Verify extends BrokerCommand {
        @Parameters(paramLabel = "FILE", description = "The plugin's jar.")
        private Path file = Path.of("");

        @Option(names = "--strict", description = "Also fails on a warning.")
        private boolean strict;

        @Override
        void run(ControlClient broker) {
            JsonNode answer = broker.upload("/plugins/verify?" + upload(file), file);
            var lines = new ArrayList<String>();
            answer.path("faults").forEach(fault -> lines.add(fault.asText()));
            boolean passes = lines.isEmpty();
            answer.path("warnings").forEach(it -> lines.add("warning: " + it.asText()));
            if (strict ? lines.isEmpty() : passes) {
                lines.forEach(out()::println);
                String signer = text(answer, "signer");
                out().println(
                                file
                                        + (lines.isEmpty()
                                                ? " would run here; "
                                                : " can be installed; ")
                                        + (signer.isEmpty()
                                                ? "it is not signed"
                                                : "it is signed by " + signer));
                return;
            }
            throw CommandFailure.refused(String.join("\nmortise: ", lines));
        }
    }

    @Command(
            name = "doctor",
            description =
                    "Explains failed plugins, leaked classes and threads that did not end. The"
                            + " broker stands still for a moment where it has to look at its heap"
                            + " for that.")
    static final class Doctor extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            JsonNode findings = broker.get("/doctor").path("findings");
            if (findings.isEmpty()) {
                out().println("nothing is wrong with plugins");
                return;
            }
            findings.forEach(finding -> out().println(finding.asText()));
        }
    }
}
