// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import io.mortise.tests.process.ChildProcess;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A main class of the test class path in a process of its own, which can be killed. */
public final class JavaProcess extends ChildProcess {
    /**
     * Starts the process.
     *
     * @param first the entries that precede the test class path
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
        super(new ProcessBuilder(words), log, Duration.ofMinutes(1), /* keepsInputOpen= */ true);
    }

    public boolean alive() {
        return process().isAlive();
    }

    /** The end of {@link #output}, for a failure's message. */
    public String tail() {
        String all = output();
        return all.substring(Math.max(0, all.length() - 6000));
    }
}
