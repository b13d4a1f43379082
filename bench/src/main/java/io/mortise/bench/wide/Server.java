// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import io.mortise.bench.Options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A broker process on this machine.
 *
 * @param prefix the beginning of the options that describe it
 */
record Server(Options options, String prefix) {
    boolean isMortise() {
        return prefix.isEmpty();
    }

    int port(String listener) {
        return options.number(prefix + listener);
    }

    String address(String listener) {
        return "127.0.0.1:" + port(listener);
    }

    /** Returns the nanoseconds that each thread has run, except for a JVM's compiler threads. */
    Map<Path, Long> threadNanos() throws IOException {
        Map<Path, Long> nanos = new HashMap<>();
        try (Stream<Path> tasks =
                Files.list(Path.of("/proc", options.text(prefix + "pid"), "task"))) {
            for (Path task : tasks.toList()) {
                try {
                    if (!Files.readString(task.resolve("comm")).contains("CompilerThre")) {
                        String times = Files.readString(task.resolve("schedstat"));
                        nanos.put(task, Long.parseLong(times, 0, times.indexOf(' '), 10));
                    }
                } catch (IOException ended) {
                    nanos.remove(task);
                }
            }
        }
        return nanos;
    }

    /** Returns the CPU time since an earlier result of {@link #threadNanos}. */
    long nanosSince(Map<Path, Long> before) throws IOException {
        return threadNanos().entrySet().stream()
                .mapToLong(it -> it.getValue() - before.getOrDefault(it.getKey(), 0L))
                .sum();
    }
}
