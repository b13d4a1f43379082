// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import io.mortise.cli.ClusterKeyFile;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Controls the broker process of a training run, which runs the kernel's {@code TrainingRun}. */
final class TrainedBroker implements AutoCloseable {
    private static final String LISTENER = "listener ";

    private final Path folder;
    private final Process process;
    private final BufferedReader answers;

    /**
     * Starts the broker process.
     *
     * @param command the command line that runs the kernel's {@code train} command
     * @param folder the configuration directory, which also contains the data directory
     */
    TrainedBroker(List<String> command, Path folder) throws IOException {
        this.folder = folder;
        var words = new ArrayList<>(command);
        words.addAll(List.of("--conf", folder.toString(), "--data", data(folder).toString()));
        var builder = new ProcessBuilder(words).redirectError(Redirect.INHERIT);
        // These variables configure the user's broker, not this one.
        builder.environment().keySet().removeIf(name -> name.startsWith("MORTISE_"));
        process = builder.start();
        answers = process.inputReader();
    }

    static Path data(Path folder) {
        return folder.resolve("data");
    }

    /** Waits until the broker is ready, and returns the port of each listener by name. */
    Map<String, Integer> awaitPorts() throws IOException {
        var ports = new HashMap<String, Integer>();
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.equals("ready")) {
                return ports;
            } else if (line.startsWith(LISTENER)) {
                int blank = line.lastIndexOf(' ');
                String name = line.substring(LISTENER.length(), blank);
                ports.put(name, Integer.valueOf(line.substring(blank + 1)));
            } else {
                System.err.println(line); // a warning from the JVM
            }
        }
        throw new IOException("the broker did not start");
    }

    /** Lets a protocol's own client exchange messages, and returns the line that reports it. */
    String exchange(String protocol, int messages) throws IOException {
        return request(protocol, Integer.toString(messages));
    }

    /** Lets three Raft logs replicate entries, and returns the line that reports it. */
    String replicate(int entries) throws IOException {
        ClusterKeyFile.create(folder.resolve("cluster.key"));
        String arguments;
        try (var first = freePort();
                var second = freePort();
                var third = freePort()) {
            arguments =
                    entries
                            + " "
                            + first.getLocalPort()
                            + " "
                            + second.getLocalPort()
                            + " "
                            + third.getLocalPort();
        }
        return request("replication", arguments);
    }

    private static ServerSocket freePort() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private String request(String protocol, String arguments) throws IOException {
        process.outputWriter().append(protocol + " " + arguments + "\n").flush();
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.startsWith(protocol + ": ")) {
                return line;
            }
            System.err.println(line); // a warning from the JVM
        }
        throw new IOException("the broker ended during the traffic of '" + protocol + "'");
    }

    /** Stops the broker and waits until its JVM has written the cache. */
    void finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        // Forward the output, which says why the JVM wrote no cache if it failed, but omit the
        // hundreds of lines about skipped classes.
        answers.lines().filter(line -> !line.contains("Skipping ")).forEach(System.err::println);
        if (process.waitFor() != 0) {
            throw new IOException("the broker's exit code is " + process.exitValue());
        }
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
