// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

/** The measurements of a heap that {@link HeapBudget} needs. */
public interface Heap {
    /** A heap that never fills, for a broker that shares its JVM with an application. */
    Heap UNLIMITED =
            new Heap() {
                @Override
                public long capacityBytes() {
                    return Long.MAX_VALUE;
                }

                @Override
                public long occupiedBytes() {
                    return 0;
                }

                @Override
                public long liveBytes() {
                    return 0;
                }

                @Override
                public void collect() {}
            };

    /** Returns how many bytes of long-lived objects the heap can hold without thrashing. */
    long capacityBytes();

    /** Returns the bytes of long-lived objects, including those that have become garbage. */
    long occupiedBytes();

    /** Returns the bytes that were live after the last collection of long-lived objects. */
    long liveBytes();

    /** Collects all garbage, so that {@link #liveBytes} is current. May stop the application. */
    void collect();
}
