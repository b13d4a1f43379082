// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One client's access to the quotas that all clients of its tenant share. It follows changes of the
 * quotas until it is closed. Methods may be called from any thread and do not block.
 */
@ProviderType
public interface ClientQuota extends Registration {
    /** Limits nothing. */
    ClientQuota NONE = NoQuota.INSTANCE;

    /**
     * Returns true if the tenant has a quota for a rate or for stored bytes. Otherwise messages
     * need not be checked or charged. Costs one volatile read.
     */
    boolean isLimited();

    /**
     * Returns a refusal if the tenant's topics have reached their quota of bytes, otherwise null.
     */
    @Nullable Refusal checkStorage();

    /** Returns the rate to which the client's published bytes are charged. */
    Rate publishing();

    /** Returns the rate to which the bytes that are delivered to the client are charged. */
    Rate consuming();

    /**
     * Checks and charges a publish of a protocol that cannot stop reading from one tenant's client.
     *
     * @return the nanoseconds by which the response must be delayed, at most two seconds
     * @throws io.mortise.spi.RefusedException with {@code QUOTA_EXCEEDED} if {@link #checkStorage}
     *     refuses, or with {@code BUSY} if the delay would be longer. Nothing is charged then
     */
    long admitPublish(long bytes);

    /** A rate of bytes, which can be overdrawn by clients that wait afterwards. */
    @ProviderType
    interface Rate {
        /** Returns the limit, or 0 if there is none. */
        long bytesPerSecond();

        /**
         * Charges bytes, which may be 0.
         *
         * @return the nanoseconds until the rate has covered all bytes charged so far, or 0 if the
         *     tenant is within its quota
         */
        long charge(long bytes);
    }
}
