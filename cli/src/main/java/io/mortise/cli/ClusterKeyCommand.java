// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The command {@code cluster key}, which needs no running broker. */
@Command(
        name = "key",
        description =
                "Creates the key with which the nodes of a cluster authenticate each other. Run it"
                        + " once, and copy the file to every node.",
        mixinStandardHelpOptions = true)
final class ClusterKeyCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file (default: cluster.key in the configuration directory).")
    private @Nullable Path file;

    @Option(
            names = "--conf",
            paramLabel = "DIR",
            description =
                    "The configuration directory (default: MORTISE_CONF, or conf beside bin).")
    private @Nullable Path conf;

    @Option(
            names = "--rotate",
            description =
                    "Takes an existing file to the next of the three stages that replace the key.")
    private boolean rotate;

    @Override
    public Integer call() {
        Path directory = configDirectory().toAbsolutePath().normalize();
        Path target =
                file == null ? directory.resolve("cluster.key") : file.toAbsolutePath().normalize();
        PrintWriter out = Printable.writer(requireNonNull(spec).commandLine().getOut());
        if (rotate) {
            rotate(target, out);
            return 0;
        }
        write(target);
        out.println(
                "Created " + target + ". Keep it secret: anyone with this file can act as a node.");
        out.println("1. Copy it to the configuration directory of every node.");
        out.println("2. On each node, make the user that runs the broker its owner.");
        out.println("3. Add this to the section 'cluster' of each node's mortise.yaml:");
        out.println("     key: " + target.getFileName());
        out.flush();
        return 0;
    }

    private static void rotate(Path target, PrintWriter out) {
        ClusterKeyRotation.Stage stage;
        try {
            stage = ClusterKeyRotation.advance(target);
        } catch (NoSuchFileException _) {
            throw CommandFailure.refused("there is no key file " + target);
        } catch (AccessDeniedException denied) {
            throw CommandFailure.refused("no permission for " + denied.getFile());
        } catch (IOException failure) {
            throw CommandFailure.refused("cannot replace " + target + ": " + failure.getMessage());
        }
        out.println(stage.description() + ".");
        out.println("1. Copy " + target + " to every node.");
        out.println(
                "2. Restart the nodes one at a time, each after 'mortise cluster status --wait'.");
        if (!stage.last()) {
            out.println("3. Only then run this command again.");
        }
        out.flush();
    }

    private static void write(Path target) {
        try {
            ClusterKeyFile.create(target);
        } catch (IOException failure) {
            throw CommandFailure.refused(
                    switch (failure) {
                        case FileAlreadyExistsException _ ->
                                target
                                        + " already exists and was not changed. All nodes need the"
                                        + " same key: copy this file, or name another one";
                        case NoSuchFileException _ -> "there is no directory " + target.getParent();
                        case AccessDeniedException _ -> "no permission to write " + target;
                        default -> "cannot write " + target + ": " + failure.getMessage();
                    });
        }
    }

    private Path configDirectory() {
        if (conf != null) {
            return conf;
        }
        String launcher = System.getProperty("mortise.conf", System.getenv("MORTISE_CONF"));
        return Path.of(launcher == null || launcher.isEmpty() ? "conf" : launcher);
    }
}
