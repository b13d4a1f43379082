// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.publish.ExactlyOnceGate;
import io.mortise.kernel.delivery.publish.Publisher;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.delivery.publish.UnstoredFanout;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition.Visibility;

/** A factory for the publishing and delivery components of an event loop. */
public final class DeliveryLoops {
    private final DeliveryServices services;

    /** Creates a factory whose components use {@code services}. */
    public DeliveryLoops(DeliveryServices services) {
        this.services = services;
    }

    /** Creates the delivery state for the subscribers of one tenant on one event loop. */
    public DeliveryLoop delivery(TenantId tenant, LoopTurn turn) {
        return new DeliveryLoop(services, tenant, turn, Visibility.SEQUENCED);
    }

    /**
     * Creates delivery state for subscribers that all keep a position. Its feeds are not woken for
     * records that are not visible yet.
     */
    public DeliveryLoop committedDelivery(TenantId tenant, LoopTurn turn) {
        return new DeliveryLoop(services, tenant, turn, Visibility.COMMITTED);
    }

    /** Creates the publisher for the clients of one tenant on one event loop. */
    public Publisher publisher(
            TenantId tenant,
            LoopTurn turn,
            RetainedSink retained,
            UnstoredFanout unstored,
            ExactlyOnceGate exactlyOnce) {
        return new Publisher(services, tenant, turn, retained, unstored, exactlyOnce);
    }
}
