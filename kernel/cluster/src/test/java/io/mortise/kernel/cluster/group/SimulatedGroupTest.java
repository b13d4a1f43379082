// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.group;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

@SuppressWarnings("NullAway.Init") // The suite calls prepare first.
final class SimulatedGroupTest extends GroupLogSuite {
    private SimulatedGroup group;

    @Override
    protected void prepare(Path directory) {
        group = new SimulatedGroup(SIZE, MAX_LOG_BYTES, new SplittableRandom(1));
        group.setLossy(true);
    }

    @Override
    protected GroupLog newLog(int nodeId) {
        return group.newLog(nodeId);
    }

    @Override
    protected void runUntil(String what, BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            if (steps == 10_000) {
                throw new AssertionError("never happened: " + what);
            }
            group.step();
        }
    }
}
