// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.spi.storage.StorageProblem;

import java.util.List;

/**
 * The result of a storage engine's integrity check of all its data.
 *
 * @param logs the number of logs that the engine stores
 * @param bytes the total size of their batches
 * @param problems the problems found; empty if all checked data is intact
 * @param unchecked the directories that could not be read
 */
public record EngineCheck(int logs, long bytes, List<Found> problems, List<Unchecked> unchecked) {
    public EngineCheck {
        problems = List.copyOf(problems);
        unchecked = List.copyOf(unchecked);
    }

    /**
     * A problem found in one directory.
     *
     * @param directory the name of the directory
     */
    public record Found(String directory, StorageProblem problem) {}

    /**
     * A directory that could not be read.
     *
     * @param directory the name of the directory
     * @param why the reason, as a sentence
     */
    public record Unchecked(String directory, String why) {}
}
