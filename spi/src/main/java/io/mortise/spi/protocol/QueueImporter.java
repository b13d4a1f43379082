// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Optionally implemented by a {@link Protocol}, so that the administration can move the messages of
 * another broker's queues into the protocol's own. The caller has already checked the access rules.
 *
 * @since 1.4
 */
@ConsumerType
public interface QueueImporter {
    /**
     * Moves messages into a queue from the source's queue of the same name, for a few seconds. The
     * caller repeats this until none remain. A message is removed from the source only when it is
     * durable here. Called from any thread that may block.
     *
     * @param queue the name that the protocol's clients use
     * @throws io.mortise.spi.RefusedException if the source cannot be used for any queue
     */
    Progress importMessages(TenantId tenant, String queue, Source source, Options options);

    /**
     * The other broker, and the login to it.
     *
     * @param trustedCertificates for TLS, as PEM, or null for those of the JDK
     */
    record Source(
            String host,
            int port,
            boolean tls,
            @Nullable String trustedCertificates,
            String virtualHost,
            String user,
            String password) {
        /** Returns the address, without the login. */
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /**
     * What the caller knows about the source's queue.
     *
     * @param subscribe true if the queue outlives its consumers. Otherwise the messages are fetched
     *     one at a time, which is slower
     * @param useTimestamps true if the timestamp that a publisher has set is the time at which the
     *     message entered the queue
     */
    record Options(boolean subscribe, boolean useTimestamps) {}

    /**
     * The result of one call.
     *
     * @param remaining the number of messages that are ready in the source's queue, or -1 if it is
     *     unknown
     * @param restartedLifetimes the number of moved messages whose time to live starts again,
     *     because their age is unknown
     * @param obstacle why no further message can be moved now, or null
     */
    record Progress(
            long moved, long remaining, long restartedLifetimes, @Nullable String obstacle) {}
}
