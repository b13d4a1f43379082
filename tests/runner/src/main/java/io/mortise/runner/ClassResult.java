// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.runner;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The outcome of one test class, which a {@link TestJvm} passes to the runner as a line of
 * tab-separated fields.
 *
 * @param cpuMillis CPU time of the test JVM and the processes that it started
 */
record ClassResult(
        String name,
        int passed,
        int skipped,
        long wallMillis,
        long cpuMillis,
        List<Failure> failures) {
    private static final int FIRST_FAILURE_FIELD = 6;
    private static final int FIELDS_PER_FAILURE = 3;

    /**
     * A failed test. The texts contain no tabs or line breaks.
     *
     * @param test the names of the class and the method
     * @param rerunAllowed false if the test has the tag {@code no-rerun}
     */
    record Failure(String test, String cause, boolean rerunAllowed) {}

    int failed() {
        return failures.size();
    }

    static ClassResult parse(String line) {
        List<String> fields = List.of(line.split("\t", -1));
        return new ClassResult(
                fields.get(0),
                Integer.parseInt(fields.get(1)),
                Integer.parseInt(fields.get(3)),
                Long.parseLong(fields.get(4)),
                Long.parseLong(fields.get(5)),
                fields.stream()
                        .skip(FIRST_FAILURE_FIELD)
                        .gather(Gatherers.windowFixed(FIELDS_PER_FAILURE))
                        .map(
                                it ->
                                        new Failure(
                                                it.get(0),
                                                it.get(1),
                                                Boolean.parseBoolean(it.get(2))))
                        .toList());
    }

    String toLine() {
        return Stream.concat(
                        Stream.of(name, passed, failed(), skipped, wallMillis, cpuMillis),
                        failures.stream()
                                .flatMap(it -> Stream.of(it.test(), it.cause(), it.rerunAllowed())))
                .map(Object::toString)
                .collect(joining("\t"));
    }
}
