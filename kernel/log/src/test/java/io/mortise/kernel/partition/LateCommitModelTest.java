// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.core.CommitPolicy;

import java.util.List;

/**
 * Runs the log model with delayed commits, including topics that change their engine, to verify
 * that the guarantees do not depend on when batches are committed.
 */
final class LateCommitModelTest extends LogModelSuite {
    @Override
    protected EngineUnderTest engine(long seed) {
        return new MemoryEngine();
    }

    @Override
    protected boolean changesLevels() {
        return true;
    }

    @Override
    protected List<EngineUnderTest> others(long seed) {
        return List.of(MemoryEngine.named("other"));
    }

    @Override
    CommitPolicy commitPolicy() {
        return new LateCommitPolicy();
    }
}
