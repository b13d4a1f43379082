// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the addresses to which a message was published in {@code amq.topic}, the address space that
 * all protocols share. They can differ from the address in the log: some bindings get a copy at
 * their queue's address, and a dead letter is published again. Not thread-safe.
 */
public final class SharedAddresses {
    private final OutboundMapping mapping = new OutboundMapping();

    /**
     * Returns true if an address of a borrowed message is not derived from a stored routing key.
     */
    public static boolean isWhole(String address, StoredMessage message) {
        return message.reserved(HeaderNames.AMQP.charAt(2)) == null
                || message.address().toString().equals(address);
    }

    /** Returns the addresses of a borrowed message, which are none for other exchanges. */
    public List<String> of(StoredMessage message) {
        if (message.reserved(HeaderNames.AMQP.charAt(2)) == null) {
            String address = RelayedCopy.originalAddress(message);
            return address.startsWith("amq.") ? List.of() : List.of(address);
        }
        mapping.load(message);
        List<String> keys = new ArrayList<>(1);
        if (mapping.exchange().equals(Exchange.AMQ_TOPIC)) {
            keys.add(mapping.routingKey());
        }
        ByteBuf storedKeys = message.reserved(HeaderNames.AMQP_KEYS.charAt(2));
        if (storedKeys != null) {
            FieldTable headers = BasicProperties.read(mapping.properties().duplicate()).headers();
            if (RoutingKeys.read(mapping.routingKey(), headers, storedKeys).died()) {
                keys.addAll(Deaths.keysIn(headers, Exchange.AMQ_TOPIC));
            }
        }
        return keys.stream().map(key -> Addresses.shared(Words.of(key))).toList();
    }
}
