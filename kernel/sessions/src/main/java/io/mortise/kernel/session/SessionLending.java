// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** Lends sessions to broker nodes. Thread-safe. */
public final class SessionLending {
    /** Fewer sessions are lent in one term. */
    private static final int NUMBER_BITS = 40;

    /** The further sessions that a full heap admits. They take less than a tenth of it. */
    private static final long MORE_AT_FULL_HEAP = Runtime.getRuntime().maxMemory() >> 16;

    final SessionRegistry registry;
    final DeliveryServices services;
    final AtomicLong lent = new AtomicLong();
    private final Map<Borrower, Registration> borrowers = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();

    /** The sessions that were lent when the heap last had room. */
    private final AtomicLong lentWithRoom = new AtomicLong();

    public SessionLending(SessionRegistry registry, DeliveryServices services, Metrics metrics) {
        this.registry = registry;
        this.services = services;
        metrics.gauge(
                "mortise_sessions_lent", "Sessions that are connected to broker nodes", lent::get);
    }

    /** Adds a broker node. One that is added before the registry starts may hold sessions. */
    public Borrower add(Executor loop, long term) {
        lastNumber.compareAndSet(0, term << NUMBER_BITS);
        var borrower = new Borrower(this, loop);
        var node = new Borrowers.Node(borrower.listed(), borrower::sendUnlessCongested);
        borrowers.put(borrower, registry.borrowers().add(node));
        return borrower;
    }

    void remove(Borrower borrower) {
        Registration registration = borrowers.remove(borrower);
        if (registration != null) {
            registration.close();
        }
    }

    /**
     * Returns a refusal if there is no memory for another session. The limit is on growth, so that
     * clients can still reconnect while the heap is full.
     */
    @Nullable Refusal admit() {
        if (!services.memory().isFull()) {
            lentWithRoom.set(lent.get());
        }
        return lent.get() < lentWithRoom.get() + MORE_AT_FULL_HEAP
                ? null
                : services.memory().admit("another connection");
    }

    /** Counts the sessions that nodes held under an earlier active node, which are no growth. */
    void adopted() {
        lentWithRoom.accumulateAndGet(lent.get(), Math::max);
    }

    long nextNumber() {
        return lastNumber.incrementAndGet();
    }
}
