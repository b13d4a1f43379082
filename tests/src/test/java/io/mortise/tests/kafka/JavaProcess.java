// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A main class of the test class path in a process of its own, which can be killed. */
public final class JavaProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    /**
     * @param first what comes before the test class path
     */
    public JavaProcess(Path log, List<Path> first, String mainClass, String... arguments)
            throws IOException {
        String classPath =
                Stream.concat(
                                first.stream().map(Path::toString),
                                Stream.of(System.getProperty("java.class.path")))
                        .collect(Collectors.joining(File.pathSeparator));
        List<String> words =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-Xmx384m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-Djava.io.tmpdir=" + log.getParent(), // the killed leave libraries
                                "-cp",
                                classPath,
                                mainClass));
        words.addAll(List.of(arguments));
        this.log = log;
        this.process =
                new ProcessBuilder(words)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
    }

    public boolean alive() {
        return process.isAlive();
    }

    /** What it has printed so far. */
    public String output() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** The end of {@link #output}, for a failure's message. */
    public String tail() throws IOException {
        String all = output();
        return all.substring(Math.max(0, all.length() - 6000));
    }

    /** SIGKILL. Returns once it is gone. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
