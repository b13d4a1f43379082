// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Topic;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Counts the messages of one connection, for the rates that operators see for topics and clients.
 * The publisher and the session of an {@link AdmittedClient} are counted by the kernel. The methods
 * that take an address must be called on the connection's event loop, and the others may be called
 * on any thread.
 */
@ProviderType
public interface TrafficMeter {
    /** Counts nothing. */
    TrafficMeter NONE =
            new TrafficMeter() {
                @Override
                public void published(Address address, int payloadBytes) {}

                @Override
                public void published(Topic topic, long messages, long bytes) {}

                @Override
                public void delivered(Address address, int payloadBytes) {}

                @Override
                public void delivered(Topic topic, long messages, long bytes) {}

                @Override
                public void refused(Refusal refusal) {}

                @Override
                public void refusedByFullQueue(String queue) {}
            };

    /**
     * Counts a message from the client, in the tenant under which it is {@linkplain
     * Connection#identified identified}.
     */
    void published(Address address, int payloadBytes);

    /** Counts a batch from the client. */
    void published(Topic topic, long messages, long bytes);

    /** Counts a message to the client, in the tenant under which it is identified. */
    void delivered(Address address, int payloadBytes);

    /** Counts a batch to the client. */
    void delivered(Topic topic, long messages, long bytes);

    /**
     * Counts a message or batch from the client that was refused, so that operators learn of
     * publishers that keep failing. The refusal's message should name the topic or queue.
     */
    void refused(Refusal refusal);

    /**
     * Counts a message from the client that the named queue refused because of its length limit.
     * Call it instead of {@link #refused}, once for each such queue.
     */
    void refusedByFullQueue(String queue);
}
