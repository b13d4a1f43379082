// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Translates reply addresses between AMQP, where they name a queue, and the other protocols, where
 * they name a topic. Thread-safe.
 */
public final class ReplyAddresses {
    /** The number of addresses that are remembered, of at most 255 bytes each. */
    private static final int MAX_EXPECTED = 10_000;

    private static final String TEMPORARY_TOPIC = "/exchanges/jms.temporary-";

    private final VirtualHost host;

    /** The reply addresses of other protocols' requests, oldest first. Guarded by itself. */
    private final SequencedSet<String> expected = new LinkedHashSet<>();

    /** Spares publishers the look-up and the lock until the first such request. */
    private volatile boolean expectsAny;

    ReplyAddresses(VirtualHost host) {
        this.host = host;
    }

    /**
     * Shows other protocols the address of a request's reply queue or temporary topic. AMQP
     * consumers still get the property as it was sent.
     */
    public BasicProperties forOtherProtocols(String exchange, BasicProperties request) {
        String replyTo =
                exchange.equals(Exchange.AMQ_TOPIC) ? request.text(Property.REPLY_TO) : null;
        String address = replyTo == null ? null : addressOf(replyTo);
        if (address == null) {
            return request;
        }
        List<Header> headers = new ArrayList<>(request.logHeaders());
        headers.addFirst(new Header(HeaderNames.REPLY_TO, address.getBytes(UTF_8)));
        return request.withLogHeaders(headers);
    }

    private @Nullable String addressOf(String replyTo) {
        if (replyTo.startsWith(TEMPORARY_TOPIC)) {
            Exchange topic = host.table().exchange(replyTo.substring(replyTo.lastIndexOf('/') + 1));
            return topic == null ? null : String.valueOf(Addresses.of(topic, "reply"));
        }
        // The name of a queue that is bound to amq.topic may be meant as a topic, and work as one.
        boolean isQueue =
                host.queue(replyTo) != null
                        && host.table().bindingsTo(replyTo).stream()
                                .noneMatch(it -> it.source().equals(Exchange.AMQ_TOPIC));
        return isQueue ? host.addressOf(replyTo).toString() : null;
    }

    /** Remembers the reply address of another protocol's request that a 0-9-1 consumer gets. */
    public void expect(String address) {
        synchronized (expected) {
            expectsAny = true;
            expected.addLast(address);
            if (expected.size() > MAX_EXPECTED) {
                expected.removeFirst();
            }
        }
    }

    /**
     * Returns the key in {@code amq.topic} of a reply that a responder sends to the default
     * exchange, or null if the name is that of a queue or of no request.
     */
    public @Nullable String keyOfReply(String queue) {
        if (!expectsAny || host.queue(queue) != null) {
            return null;
        }
        synchronized (expected) {
            return expected.contains(queue) ? Addresses.sharedKey(queue) : null;
        }
    }
}
