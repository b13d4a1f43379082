// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.nio.file.Path;
import java.util.List;

/**
 * One process of a run.
 *
 * @param name unique within the run, and usable as a file name
 * @param area the name of the package or module that was divided into this job and others
 * @param directory the working directory
 * @param testClasses the number of results that the process must write
 */
record Job(
        String name,
        String area,
        Path directory,
        List<String> command,
        int testClasses,
        boolean startsCluster) {
    static Path log(Path reports, String name) {
        return reports.resolve(name + ".log");
    }

    /** Returns the file to which a {@link TestJvm} writes its results. */
    static Path results(Path reports, String name) {
        return reports.resolve(name + ".tsv");
    }
}
