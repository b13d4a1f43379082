// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A single-node Apache Kafka, which {@code bench/peers/kafka.sh} downloads and starts. */
public final class ApacheKafka implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("mortise-kafka");
    private final int port;

    public ApacheKafka() throws IOException, InterruptedException {
        this(FreePorts.next(), "");
    }

    /** Starts Kafka on the given port, with lines that override its configuration. */
    public ApacheKafka(int port, String configuration) throws IOException, InterruptedException {
        this.port = port;
        ProcessBuilder start =
                script("start", libraries().toString(), folder.toString(), Integer.toString(port));
        start.environment().put("KAFKA_EXTRA_CONFIG", configuration);
        run(start);
    }

    /** Returns the folder with Kafka's broker and tool jars, downloading them if necessary. */
    public static Path libraries() throws IOException, InterruptedException {
        Path libraries = TestTools.servers().resolve("kafka");
        run(script("fetch", libraries.toString()));
        return libraries;
    }

    private static ProcessBuilder script(String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add("bash");
        command.add(Path.of(System.getProperty("mortise.root"), "bench/peers/kafka.sh").toString());
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).inheritIO();
        builder.environment()
                .put("JAVA", Path.of(System.getProperty("java.home"), "bin/java").toString());
        builder.environment().put("KAFKA_HEAP", "400m");
        builder.environment().put("KAFKA_CONTROLLER_PORT", Integer.toString(FreePorts.next()));
        return builder;
    }

    private static void run(ProcessBuilder builder) throws IOException, InterruptedException {
        int code = builder.start().waitFor();
        if (code != 0) {
            throw new IOException(builder.command() + " exited with code " + code);
        }
    }

    public String bootstrap() {
        return "127.0.0.1:" + port;
    }

    /** Suspends the process, so that it does not respond until {@link #resume} is called. */
    public void pause() throws IOException, InterruptedException {
        signal("-STOP");
    }

    public void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    /** Copies the data as a crash at this moment would leave it. */
    public FolderCopy copyData() throws IOException, InterruptedException {
        pause();
        try {
            return new FolderCopy(folder.resolve("data"));
        } finally {
            resume();
        }
    }

    /** Kills Kafka, and starts it with an earlier copy of its data. */
    public void restartFrom(FolderCopy copy) throws IOException, InterruptedException {
        signal("-KILL");
        run(script("stop", folder.toString()));
        copy.restore();
        run(script("restart", libraries().toString(), folder.toString(), Integer.toString(port)));
    }

    /** Kills Kafka, and starts it with the same data. */
    public void killAndRestart() throws IOException, InterruptedException {
        signal("-KILL");
        run(script("stop", folder.toString()));
        run(script("restart", libraries().toString(), folder.toString(), Integer.toString(port)));
    }

    private void signal(String which) throws IOException, InterruptedException {
        String pid = Files.readString(folder.resolve("pid")).strip();
        run(new ProcessBuilder("kill", which, pid));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run(script("stop", folder.toString()));
        ServerProcess.delete(folder);
    }
}
