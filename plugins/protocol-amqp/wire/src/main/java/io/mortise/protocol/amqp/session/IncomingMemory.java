// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

/**
 * The memory of the message that a channel is receiving. Confined to the connection's event loop.
 */
public final class IncomingMemory {
    /** The estimated heap overhead of a message that waits in a transaction. */
    private static final int OVERHEAD_BYTES = 256;

    private final ConnectionMemory memory;
    private ConnectionMemory.@Nullable Claim claim;
    private long allowanceBytes;

    public IncomingMemory(ConnectionMemory memory) {
        this.memory = memory;
    }

    /**
     * Takes memory for a message whose content header has arrived. This may stop reading.
     *
     * @param contentBytes of its properties and its declared body
     */
    public void begin(long contentBytes) {
        long bytes = contentBytes + OVERHEAD_BYTES;
        if (memory.takeAllowance(bytes)) {
            allowanceBytes = bytes;
        } else {
            claim = memory.claim(bytes);
        }
    }

    /** As {@link #begin} for a message outside a transaction whose body needs further reads. */
    public void beginIncomplete(long contentBytes) {
        claim = memory.claimSmall(contentBytes + OVERHEAD_BYTES);
        if (claim == null) {
            begin(contentBytes);
        }
    }

    /** Hands over the memory of a message that waits in a transaction; the caller closes it. */
    public Registration keep() {
        Registration kept = claim;
        long allowance = allowanceBytes;
        claim = null;
        allowanceBytes = 0;
        return kept != null ? kept : () -> memory.returnAllowance(allowance);
    }

    /**
     * Hands over the memory of a message that goes into the log now; the caller closes it.
     *
     * @return null for a message without a reservation
     */
    public @Nullable Registration publish() {
        ConnectionMemory.Claim taken = claim;
        claim = null;
        if (taken != null) {
            taken.published();
        }
        return taken;
    }

    /** Reports that the message of {@linkplain #keep kept} memory needs no further frames. */
    public static void published(Registration kept) {
        if (kept instanceof ConnectionMemory.Claim claim) {
            claim.published();
        }
    }

    /** Releases what was not handed over. */
    public void release() {
        memory.returnAllowance(allowanceBytes);
        allowanceBytes = 0;
        if (claim != null) {
            claim.close();
            claim = null;
        }
    }
}
