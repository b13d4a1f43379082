// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

/** The windows of a query. Each starts at a multiple of the advance, and excludes its end. */
record WindowSpec(long sizeMillis, long advanceMillis, long graceMillis, long futureMillis) {
    /** Returns the start of the first window that ends after a time. */
    long firstStart(long timeMillis) {
        return (Math.floorDiv(timeMillis - sizeMillis, advanceMillis) + 1) * advanceMillis;
    }
}
