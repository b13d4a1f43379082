// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import io.mortise.cli.Main;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Records the AOT cache of the command line, with the arguments {@code FOLDER COMMAND...}. Starts a
 * broker with COMMAND in the empty FOLDER, and runs a few commands in this JVM. Each command loads
 * all classes of the cache, so only those that most commands need are recorded.
 */
public final class CommandTraining {
    private static final List<String> COMMANDS =
            List.of("status", "topic create training", "topic list");

    private CommandTraining() {}

    /** Fails if a command fails. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        try (var broker =
                        new TrainedBroker(List.of(arguments).subList(1, arguments.length), folder);
                var ignored = new PrintWriter(Writer.nullWriter())) {
            broker.awaitPorts();
            var errors = new PrintWriter(System.err, true, System.err.charset());
            for (String command : COMMANDS) {
                List<String> words = new ArrayList<>(List.of(command.split(" ")));
                words.addAll(List.of("--data", TrainedBroker.data(folder).toString()));
                if (Main.run(Map.of(), ignored, errors, words.toArray(String[]::new)) != 0) {
                    throw new IOException("the command '" + command + "' has failed");
                }
            }
            broker.finish();
        }
    }
}
