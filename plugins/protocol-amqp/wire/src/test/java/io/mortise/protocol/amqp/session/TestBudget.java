// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.testing.stubs.MemoryBudgetStub;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/** A memory budget for one thread. */
final class TestBudget implements MemoryBudgetStub {
    private final long limitBytes;
    private final ArrayDeque<Bytes> waiting = new ArrayDeque<>();
    long usedBytes;
    boolean full;

    TestBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    private final class Bytes implements Reservation {
        final long bytes;
        final Runnable onGranted;
        boolean granted;

        Bytes(long bytes, Runnable onGranted) {
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        Bytes grant() {
            granted = true;
            usedBytes += bytes;
            return this;
        }

        @Override
        public boolean isGranted() {
            return granted;
        }

        @Override
        public void received(long more) {}

        @Override
        public void close() {
            usedBytes -= granted ? bytes : 0;
            granted = false;
            waiting.remove(this);
            while (!waiting.isEmpty() && usedBytes + waiting.element().bytes <= limitBytes) {
                waiting.remove().grant().onGranted.run();
            }
        }
    }

    @Override
    public @Nullable Refusal admit(String what) {
        return full ? new Refusal(Reason.QUOTA_EXCEEDED, "no memory for " + what) : null;
    }

    @Override
    public Reservation reserve(long bytes, Executor loop, Holder holder) {
        var wanted = new Bytes(bytes, () -> loop.execute(holder::granted));
        if (isFree(bytes)) {
            return wanted.grant();
        }
        waiting.add(wanted);
        return wanted;
    }

    private boolean isFree(long bytes) {
        return waiting.isEmpty() && usedBytes + bytes <= limitBytes;
    }

    @Override
    public @Nullable Registration tryReserve(long bytes) {
        return isFree(bytes) ? charge(bytes) : null;
    }

    @Override
    public Registration charge(long bytes) {
        return new Bytes(bytes, () -> {}).grant();
    }
}
