// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

/** The last step that a task completes before a simulated broker crash. */
enum CrashPoint {
    START,
    /** Records were passed to the sink or polled from the source. */
    RECORDS,
    FLUSH,
    COMMIT
}
