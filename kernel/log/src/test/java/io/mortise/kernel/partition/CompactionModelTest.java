// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

/** Runs the compaction model on a minimal engine, so that it tests only the kernel's logic. */
final class CompactionModelTest extends CompactionModelSuite {
    @Override
    protected EngineUnderTest engine(long seed) {
        return new MemoryEngine();
    }
}
