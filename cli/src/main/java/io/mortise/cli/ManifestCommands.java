// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import io.mortise.manifest.ApplyException;
import io.mortise.manifest.Change;
import io.mortise.manifest.Export;
import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.Plan;
import io.mortise.manifest.Pruning;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The commands {@code export}, {@code diff} and {@code apply}. */
final class ManifestCommands {
    private ManifestCommands() {}

    @Command(
            name = "export",
            description =
                    "Prints a tenant with its topics, AMQP objects, users, rules and connectors as"
                            + " a manifest, with references in place of secrets.")
    static final class ExportCommand extends BrokerCommand {
        @Option(
                names = "--prefix",
                paramLabel = "TEXT",
                description = "Only names that begin with this text.")
        private @Nullable String prefix;

        @Option(
                names = "--keep-passwords",
                description = "Omits the users' secrets, so that 'apply' keeps the stored ones.")
        private boolean keepPasswords;

        @Option(
                names = "--allow-omissions",
                description =
                        "Exports even if there are restrictions that a manifest cannot declare,"
                                + " such as bans, or schemas that cannot be exported.")
        private boolean allowOmissions;

        @Override
        Duration timeout() {
            return HttpAdminApi.USUAL_TIMEOUT;
        }

        @Override
        void run(ControlClient broker) {
            Export export = Export.of(broker.api(), broker.tenant(), prefix == null ? "" : prefix);
            if (!allowOmissions && !export.omittedRestrictions().isEmpty()) {
                throw CommandFailure.refused(
                        export.omittedRestrictions().stream()
                                .map(it -> "  " + Printable.line(it) + "\n")
                                .collect(
                                        Collectors.joining(
                                                "",
                                                "a broker that is set up from this export would"
                                                        + " allow more or lack schemas, because it"
                                                        + " omits:\n",
                                                "Give --allow-omissions, and copy these"
                                                        + " yourself")));
            }
            if (prefix != null && prefix.isEmpty()) {
                export = export.withEmptyPrefix();
            }
            export.warnings().forEach(it -> plainErr().println("warning: " + Printable.line(it)));
            plainErr().flush();
            plainOut().print((keepPasswords ? export.withoutPasswords() : export).toYaml());
            if (plainOut().checkError()) {
                throw CommandFailure.refused("cannot write the export");
            }
        }
    }

    /** The base class of the commands that compare files with the broker. */
    @Command
    abstract static class PlanCommand extends BrokerCommand {
        @Parameters(
                paramLabel = "FILE|DIR",
                arity = "1..*",
                description =
                        "Manifests in YAML or JSON. A directory stands for its .yaml, .yml and"
                                + " .json files.")
        private List<Path> paths = List.of();

        @Option(
                names = "--prune",
                description =
                        "Deletes what the files omit, within their tenants, prefixes and sections."
                            + " Topics, queues and links stay without --delete-data, and tenants"
                            + " always.")
        private boolean prune;

        @Option(
                names = "--delete-data",
                description =
                        "Allows a lower retention or limit where messages are stored. With --prune,"
                                + " also deletes topics, queues and links.")
        private boolean deleteData;

        @Override
        final Duration timeout() {
            return HttpAdminApi.USUAL_TIMEOUT;
        }

        final Plan plan(ControlClient broker) {
            var pruning = new Pruning(prune, deleteData);
            try {
                Manifest files = ManifestFiles.read(paths);
                String tenant = broker.tenant();
                Manifest manifest = tenant == null ? files : files.inTenant(tenant);
                if (prune) {
                    ManifestFiles.checkSubdirectories(paths, manifest);
                }
                return Plan.of(
                        manifest, broker.api(), ManifestFiles.secrets(environment()), pruning);
            } catch (InvalidManifestException invalid) {
                throw refusal(invalid);
            }
        }

        static CommandFailure refusal(InvalidManifestException invalid) {
            return CommandFailure.misused("nothing was changed:\n" + invalid.getMessage());
        }

        final void print(Change change) {
            out().println(Printable.line(change.toString()));
        }

        final void printWarnings(Plan plan) {
            plan.warnings().forEach(it -> plainErr().println("warning: " + Printable.line(it)));
            plainErr().flush();
        }
    }

    @Command(
            name = "diff",
            exitCodeOnExecutionException = 2,
            description =
                    "Shows what 'apply' would change. Exit code 0: nothing, 1: something, 2: an"
                            + " error.")
    static final class DiffCommand extends PlanCommand {
        private boolean differs;

        @Override
        void run(ControlClient broker) {
            Plan plan;
            try {
                plan = plan(broker);
            } catch (ApiException failed) {
                throw CommandFailure.misused(String.valueOf(failed.getMessage()));
            }
            plan.changes().forEach(this::print);
            printWarnings(plan);
            differs = !plan.changes().isEmpty();
        }

        @Override
        int exitCode() {
            return differs ? 1 : 0;
        }
    }

    @Command(
            name = "apply",
            description =
                    "Makes the broker match manifests. They are checked whole before anything"
                            + " changes.")
    static final class ApplyCommand extends PlanCommand {
        @Override
        void run(ControlClient broker) {
            Plan plan = plan(broker);
            try {
                int count = plan.apply(this::print).size();
                out().println(
                                count == 0
                                        ? "no changes"
                                        : count
                                                + (count == 1 ? " change" : " changes")
                                                + " applied");
                printWarnings(plan);
            } catch (InvalidManifestException invalid) {
                throw refusal(invalid);
            } catch (ApplyException stopped) {
                printWarnings(plan);
                throw CommandFailure.refused(
                        "%s\n%d of %d changes were applied; %srepeat the command for the rest"
                                .formatted(
                                        stopped.getMessage(),
                                        stopped.applied().size(),
                                        plan.changes().size(),
                                        stopped.isTemporary() ? "" : "remove the cause and "));
            }
        }
    }
}
