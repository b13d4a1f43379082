// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Programs that .ci/run installs. */
final class Programs {
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(20_000 + (int) (ProcessHandle.current().pid() % 400) * 25);

    private Programs() {}

    record Result(int exit, String output) {}

    /** Starts one in {@code folder}; what it prints goes to the file NAME.log there. */
    static Process start(Path folder, String program, List<String> arguments) throws IOException {
        return builder(folder, program, arguments)
                .redirectOutput(folder.resolve(program + ".log").toFile())
                .start();
    }

    /** Runs a line whose words have no blanks in them. */
    static Result attempt(Path folder, String line) throws IOException, InterruptedException {
        List<String> words = List.of(line.split(" +"));
        Process process = builder(folder, words.getFirst(), words.subList(1, words.size())).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** The same, which must end well; gives what it printed. */
    static String run(Path folder, String line) throws IOException, InterruptedException {
        Result result = attempt(folder, line);
        assertThat(result.exit()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }

    static void stop(Process process) throws InterruptedException {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().waitFor();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    /** Below the ports that the system hands out, so that nobody gets it before it is used. */
    static int freePort() throws IOException {
        while (true) {
            int port = NEXT_PORT.getAndIncrement();
            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (BindException taken) {
                // the next one
            }
        }
    }

    private static ProcessBuilder builder(Path folder, String program, List<String> arguments) {
        Path found =
                Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
                        .map(directory -> Path.of(directory, program))
                        .filter(Files::isExecutable)
                        .findFirst()
                        .orElseThrow(
                                () -> new AssertionError(program + " is missing: see .ci/run"));
        List<String> command = new ArrayList<>(List.of(found.toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    }
}
