// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The durations of the system tests, which {@code .ci/record-costs} has recorded. */
record TestCosts(Map<String, Integer> secondsByClass) {
    static final String FILE = "tests/runner/system-test-seconds.tsv";

    private static final int UNRECORDED_SECONDS = 30;

    static TestCosts read(Path root) throws IOException {
        return new TestCosts(
                Files.readAllLines(root.resolve(FILE)).stream()
                        .map(line -> line.split("\t", 2))
                        .collect(toMap(it -> it[0], it -> Integer.parseInt(it[1]))));
    }

    /** Returns the expected duration of a class, or 0 if it is not a system test. */
    int seconds(TestClass test) {
        return test.declaresTag("system")
                ? secondsByClass.getOrDefault(test.name(), UNRECORDED_SECONDS)
                : 0;
    }
}
