// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Creates the AOT cache of the built distribution once, for the broker processes of all test JVMs.
 * The launcher finds it in {@code lib/cache}, which each build of the distribution deletes.
 */
public final class SharedAotCache {
    private SharedAotCache() {}

    /** Runs {@code mortise train} unless the distribution in {@code home} has a cache. */
    public static synchronized void ensure(Path home) throws IOException {
        try (FileChannel lock = FileChannel.open(home.resolveSibling("train.lock"), CREATE, WRITE);
                var _ = lock.lock()) {
            if (!hasCache(home.resolve("lib/cache"))) {
                train(home);
            }
        }
    }

    private static boolean hasCache(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> file.toString().endsWith(".aot"));
        }
    }

    private static void train(Path home) throws IOException {
        Path log = home.resolveSibling("train.log");
        var builder = new ProcessBuilder(home.resolve("bin/mortise").toString(), "train");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MORTISE_TRAINING_MESSAGES", "300");
        // The heaps of tests are small, so they need no cache for ZGC.
        builder.environment().put("MORTISE_JAVA_OPTS", "-Xmx512m");
        builder.redirectErrorStream(true).redirectOutput(log.toFile());
        if (builder.start().onExit().join().exitValue() != 0) {
            throw new IOException("mortise train failed:\n" + Files.readString(log));
        }
    }
}
