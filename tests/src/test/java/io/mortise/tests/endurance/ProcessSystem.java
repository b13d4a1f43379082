// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import io.mortise.connector.testing.OtherSystem;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A server that a test can kill, and start again on the same port and data. */
abstract class ProcessSystem implements OtherSystem {
    final Path folder;
    private final int port = FreePorts.next();
    private List<String> command = List.of();
    private @Nullable ServerProcess process;

    ProcessSystem(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** Returns the command for a small JVM with the jars of a test server. */
    static List<String> java(String server, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + "/bin/java");
        command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
        command.add(TestTools.file(TestTools.servers().resolve(server).resolve("lib")) + "/*");
        command.addAll(List.of(arguments));
        return command;
    }

    final void start(List<String> words) throws IOException, InterruptedException {
        command = words;
        process = ServerProcess.start(folder, port, words);
    }

    @Override
    public final int port() {
        return port;
    }

    /** Kills the server. Closing the result starts it again. */
    final AutoCloseable crash() throws InterruptedException {
        close();
        return () -> start(command);
    }

    @Override
    public final void close() throws InterruptedException {
        if (process != null) {
            List<ProcessHandle> sessions =
                    ProcessHandle.of(process.pid()).stream()
                            .flatMap(ProcessHandle::descendants)
                            .toList();
            process.kill();
            process = null;
            sessions.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
