// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.spi.Registration;

import java.util.concurrent.TimeUnit;

/**
 * Limits the heap used by one {@link Publisher}'s retained messages whose copies are not durable
 * yet. Confined to the publisher's event loop.
 */
final class RetainedBacklog {
    private static final long MAX_BYTES = 2 << 20;
    private static final int MESSAGE_OVERHEAD_BYTES = 512;

    /**
     * A pending message is on the heap twice: in the index and in the event that stores its copy.
     */
    private static final int HEAP_COPIES = 2;

    private static final int MIN_CHARGED_BYTES = 16 * 1024;

    /** The lifetime of a memory charge. A message whose event loop has stopped never completes. */
    private static final long CHARGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final DeliveryServices services;
    private long pendingBytes;

    RetainedBacklog(DeliveryServices services) {
        this.services = services;
    }

    /**
     * Counts a message until the result is closed. A message beyond the limit stalls its client for
     * that time, and makes large frames of other clients wait.
     */
    Registration add(PublishingClient client, int messageBytes) {
        long bytes = messageBytes + (long) MESSAGE_OVERHEAD_BYTES;
        pendingBytes += bytes;
        if (pendingBytes <= MAX_BYTES) {
            return () -> pendingBytes -= bytes;
        }
        client.stalled();
        Registration charge = bytes < MIN_CHARGED_BYTES ? () -> {} : charge(HEAP_COPIES * bytes);
        return () -> {
            pendingBytes -= bytes;
            charge.close();
            client.resumed();
        };
    }

    private Registration charge(long bytes) {
        Registration charge = services.memory().charge(bytes);
        Registration expiry = services.scheduler().schedule(charge::close, CHARGE_NANOS);
        return () -> {
            expiry.close();
            charge.close();
        };
    }
}
