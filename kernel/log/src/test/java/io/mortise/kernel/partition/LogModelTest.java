// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

/** Runs the log model on a minimal engine, so that it tests only the kernel's logic. */
final class LogModelTest extends LogModelSuite {
    @Override
    protected EngineUnderTest engine(long seed) {
        return new MemoryEngine();
    }
}
