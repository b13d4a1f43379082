// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.util.List;

/**
 * The outcome of one test class, which a {@link TestJvm} passes to the runner as a line of text.
 *
 * @param cpuMillis CPU time of the test JVM and the processes that it started
 */
record ClassResult(
        String name, int passed, int failed, int skipped, long wallMillis, long cpuMillis) {
    static ClassResult parse(String line) {
        List<String> fields = List.of(line.split("\t", -1));
        return new ClassResult(
                fields.get(0),
                Integer.parseInt(fields.get(1)),
                Integer.parseInt(fields.get(2)),
                Integer.parseInt(fields.get(3)),
                Long.parseLong(fields.get(4)),
                Long.parseLong(fields.get(5)));
    }

    String toLine() {
        return name
                + "\t"
                + passed
                + "\t"
                + failed
                + "\t"
                + skipped
                + "\t"
                + wallMillis
                + "\t"
                + cpuMillis;
    }
}
