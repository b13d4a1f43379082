// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.spi.broker.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * Applies changes of the access rules to open consumers. {@link #mayDeliver} withholds the next
 * message at once, and {@link #enforce} then closes the consumer's channel, which returns its
 * unacknowledged messages to the queue. While the rules are unchanged, both only compare a version.
 */
final class ConsumerRights {
    private final Access access;

    ConsumerRights(Access access) {
        this.access = access;
    }

    /** Returns true if the consumer's user may still read its queue. */
    boolean mayDeliver(ClientChannel channel, ChannelConsumer consumer) {
        return channel.connection().consumersVersion() == access.version()
                || refusal(channel, consumer.queue()) == null;
    }

    /** Returns a new test for the messages of its queue that a consumer may receive. */
    Predicate<StoredMessage> readable(ClientConnection client, String queue) {
        return access.readable(client, queue);
    }

    /**
     * Returns true if a consumer of the queue ends because of a withdrawn right. A refused method
     * can close its channel before {@link #enforce} does.
     */
    boolean endsByRevocation(ClientChannel channel, String queue) {
        return channel.isRevoked()
                || (channel.connection().isOpen() && refusal(channel, queue) != null);
    }

    /** Closes the channels that have a consumer whose user may no longer read its queue. */
    void enforce(ClientConnection client) {
        long version = access.version();
        if (client.consumersVersion() != version) {
            client.channels().forEach(this::enforce);
            client.consumersChecked(version);
        }
    }

    private void enforce(ClientChannel channel) {
        for (ChannelConsumer consumer : channel.consumers()) {
            AmqpException refusal = refusal(channel, consumer.queue());
            if (refusal != null) {
                channel.markRevoked();
                Steps.fail(channel, null, refusal);
                return;
            }
        }
        // A right may have been withdrawn and granted again since the last check.
        channel.resumeConsumers();
    }

    private @Nullable AmqpException refusal(ClientChannel channel, String queue) {
        try {
            if (queue.equals(channel.replyQueue())) {
                access.entrance(channel.connection()); // Direct reply-to needs no right on a queue.
            } else {
                access.readQueue(channel.connection(), queue);
            }
            return null;
        } catch (AmqpException refusal) {
            return refusal;
        }
    }
}
