// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;

import java.util.concurrent.Executor;

/** A base for a fake {@link MemoryBudget} with one limit for all purposes. */
public interface MemoryBudgetStub extends MemoryBudget {
    @Override
    default boolean isFull() {
        return admit("new state") != null;
    }

    @Override
    default Reservation reserveSmall(long bytes, Executor loop, Holder holder) {
        return UNLIMITED.reserve(bytes, loop, holder);
    }

    @Override
    default Reservation reserveBeforeLogin(long bytes, Executor loop, Holder holder) {
        return reserve(bytes, loop, holder);
    }

    @Override
    default Reservation reserveDelivery(long bytes, Executor loop, Holder holder) {
        return reserve(bytes, loop, holder);
    }

    @Override
    default Registration chargeDelivery(long bytes) {
        return charge(bytes);
    }

    @Override
    default boolean hasDeliveryRoom(long bytes) {
        try (Registration probe = tryReserve(bytes)) {
            return probe != null;
        }
    }

    @Override
    default long responseRoom() {
        return Long.MAX_VALUE;
    }

    @Override
    default Registration chargeResponse(long bytes) {
        return () -> {};
    }
}
