// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.loop.ClientPublisher;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * What a connected session needs from the node that stores it, which may be another one. Confined
 * to the session's event loop.
 */
interface SessionBackend {
    /** The client on whose behalf a backend publishes. */
    interface Client extends ClientPublisher.Client {
        /** Closes the connection, because the outcome of an operation is unknown. */
        void fail(Refusal refusal);
    }

    Journal journal();

    /** Creates the session's only publisher. */
    SessionPublisher publisher(Client client, ResumedState resumed);

    SessionGroups groups();

    /** Adds a reference to an exclusive claim, and returns null unless that is refused. */
    @Nullable Refusal claim(AddressFilter filter);

    /** Adds a reference to a claim that was granted earlier. */
    void retainClaim(AddressFilter filter);

    void releaseClaim(AddressFilter filter);

    /** See {@link UnsettledPositions#noted}. */
    void noted(Map<PartitionKey, Long> positions);

    /** Reports the current numbers of subscriptions. */
    void count(int notShared, int shared);

    /** Called whenever the session is found to be behind in only a few partitions. */
    void nearlyCaughtUp();

    /** Called when the connection has ended, before the session's last events. */
    void closing(End end);

    /** Called when the session has left its feeds, and its publishes and events are settled. */
    void ended(End end);
}
