// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** Lends sessions to broker nodes. Thread-safe. */
public final class SessionLending {
    /** Fewer sessions are lent in one term. */
    private static final int NUMBER_BITS = 40;

    final SessionRegistry registry;
    final DeliveryServices services;
    final AtomicLong lent = new AtomicLong();
    private final Map<Borrower, Registration> borrowers = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();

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

    long nextNumber() {
        return lastNumber.incrementAndGet();
    }
}
