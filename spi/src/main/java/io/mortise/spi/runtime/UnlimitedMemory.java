// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/** The implementation of {@link MemoryBudget#UNLIMITED}. */
final class UnlimitedMemory implements MemoryBudget {
    private final Reservation granted = new Granted();

    @Override
    public @Nullable Refusal admit(String what) {
        return null;
    }

    @Override
    public Reservation reserve(long bytes, Executor loop, Holder holder) {
        return granted;
    }

    @Override
    public Registration tryReserve(long bytes) {
        return granted;
    }

    @Override
    public Registration charge(long bytes) {
        return granted;
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public Reservation reserveSmall(long bytes, Executor loop, Holder holder) {
        return granted;
    }

    @Override
    public Reservation reserveBeforeLogin(long bytes, Executor loop, Holder holder) {
        return granted;
    }

    @Override
    public Reservation reserveDelivery(long bytes, Executor loop, Holder holder) {
        return granted;
    }

    @Override
    public Registration chargeDelivery(long bytes) {
        return granted;
    }

    @Override
    public boolean hasDeliveryRoom(long bytes) {
        return true;
    }

    @Override
    public long responseRoom() {
        return Long.MAX_VALUE;
    }

    @Override
    public Registration chargeResponse(long bytes) {
        return granted;
    }

    private static final class Granted implements Reservation {
        @Override
        public boolean isGranted() {
            return true;
        }

        @Override
        public void received(long bytes) {}

        @Override
        public void close() {}
    }
}
