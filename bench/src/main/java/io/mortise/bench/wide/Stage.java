// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** One {@link Scene} on one broker at one size. Closing it undoes the scene. */
final class Stage {
    /** Does a short piece of work, and returns its number of operations. */
    interface Work {
        long run() throws Exception;
    }

    private static final AtomicInteger COUNT = new AtomicInteger();

    final Server server;
    final int size;

    /** A name that no other stage uses, and that every protocol allows. */
    final String name = "wide" + ProcessHandle.current().pid() + "x" + COUNT.incrementAndGet();

    final Map<String, Work> operations = new LinkedHashMap<>();

    private final SplittableRandom random;
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();

    Stage(Server server, int size, long seed) {
        this.server = server;
        this.size = size;
        this.random = new SplittableRandom(seed);
    }

    /** Closes a resource with the stage, in reverse order. */
    <T extends AutoCloseable> T own(T resource) {
        owned.push(resource);
        return resource;
    }

    void atEnd(AutoCloseable action) {
        owned.push(action);
    }

    /** Adds an operation. Its name is empty if the scene has only one. */
    void time(String operation, Work work) {
        operations.put(operation, work);
    }

    /** Returns a seeded number below the size. */
    int any() {
        return random.nextInt(size);
    }

    /** Returns as many names as the size. */
    List<String> names() {
        return IntStream.range(0, size).mapToObj(this::name).toList();
    }

    String name(int index) {
        return name + "-" + index;
    }

    /** Returns seeded digits, which compress about as well as readings in JSON. */
    byte[] payload(int bytes) {
        var digits = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            digits[i] = (byte) ('0' + random.nextInt(10));
        }
        return digits;
    }

    void close() throws Exception {
        while (!owned.isEmpty()) {
            owned.pop().close();
        }
    }
}
