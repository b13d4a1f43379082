// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.listener.Client;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Closes the clients of a stopping broker node a few at a time, so that they do not all reconnect
 * at once.
 */
final class GradualStop {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** 500 clients a second, unless that would take more than 20 s. */
    private static final int MIN_PER_STEP = 10;

    private static final int MAX_STEPS = 1_000;
    private static final int STEPS_TO_SETTLE = 250;

    private GradualStop() {}

    /**
     * Closes the clients. Blocks.
     *
     * @param settled returns true once the active node has their last events
     */
    static void run(List<Client> clients, BooleanSupplier settled) {
        int perStep = Math.max(MIN_PER_STEP, Math.ceilDiv(clients.size(), MAX_STEPS));
        for (int i = 0; i < clients.size(); i++) {
            var _ =
                    clients.get(i)
                            .control()
                            .closeForStop("this broker node is stopping; connect again");
            if (i % perStep == perStep - 1) {
                LockSupport.parkNanos(STEP_NANOS);
            }
        }
        for (int i = 0; i < STEPS_TO_SETTLE && !settled.getAsBoolean(); i++) {
            LockSupport.parkNanos(STEP_NANOS);
        }
    }
}
