// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.util.Objects.requireNonNull;

import io.mortise.cli.assembly.Assembly;
import io.mortise.cli.assembly.AssemblyException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** The command {@code assemble}, which needs no running broker. */
@Command(
        name = "assemble",
        description = "Copies the plugins and features that a deployment needs to a new folder.",
        footer = {
            "",
            "The kernel, storage-segment and whatever the named parts require are added.",
            "Settings, data and the plugins that were installed into the data are not."
        },
        mixinStandardHelpOptions = true)
final class AssembleCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "The new folder, which must be empty or absent.")
    private @Nullable Path target;

    @Option(
            names = "--with",
            split = ",",
            paramLabel = "PART",
            description = "Plugins such as protocol-mqtt, and features such as cluster.")
    private List<String> with = new ArrayList<>();

    @Option(
            names = "--like",
            paramLabel = "DIR",
            description = "Adds the parts with which this folder was assembled.")
    private @Nullable Path like;

    @Option(
            names = "--without-java",
            description = "Leaves out the Java run time that a package carries.")
    private boolean withoutJava;

    @Override
    public Integer call() {
        if (with.isEmpty() && like == null) {
            throw CommandFailure.misused(
                    "name the parts with --with, as in --with protocol-mqtt, or give --like");
        }
        Path folder = requireNonNull(target).toAbsolutePath().normalize();
        Assembly made = assemble(folder);
        PrintWriter out = Printable.writer(requireNonNull(spec).commandLine().getOut());
        out.printf(
                Locale.ROOT,
                "Assembled %s (%.1f MB without Java)%n",
                folder,
                made.bytes() / 0x1p20);
        out.println("plugins   " + String.join(", ", made.plugins()));
        out.println(
                "features  "
                        + (made.features().isEmpty()
                                ? "none"
                                : String.join(", ", made.features())));
        out.println("Start it with: " + folder.resolve("bin/mortise") + " start");
        if (like != null) {
            out.println(
                    "The settings and data of "
                            + like
                            + " are not copied. Name them with --conf and --data.");
        }
        out.flush();
        return 0;
    }

    private Assembly assemble(Path folder) {
        try {
            List<String> names = new ArrayList<>(with.stream().map(String::strip).toList());
            if (like != null) {
                names.addAll(Assembly.selectionOf(like));
            }
            Path home = Path.of(System.getProperty("mortise.home", "."));
            return Assembly.create(home, folder, names, !withoutJava);
        } catch (AssemblyException refused) {
            throw CommandFailure.refused(String.valueOf(refused.getMessage()));
        } catch (AccessDeniedException denied) {
            throw CommandFailure.refused("no permission for " + denied.getFile());
        } catch (IOException failed) {
            throw CommandFailure.refused("cannot assemble " + folder + ": " + failed.getMessage());
        }
    }
}
