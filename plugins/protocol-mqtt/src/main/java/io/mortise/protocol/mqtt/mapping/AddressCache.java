// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.mapping;

import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.spi.broker.Address;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * Caches the addresses of recently used topics, so that publishing to a busy topic allocates no
 * address. The cache has a fixed number of slots, selected by hash; on a collision the newer topic
 * replaces the older one. Confined to one event loop.
 */
public final class AddressCache {
    private static final int SLOTS = 1024;

    private final @Nullable Address[] addresses = new @Nullable Address[SLOTS];
    private final @Nullable ByteBuf[] names = new @Nullable ByteBuf[SLOTS];

    /** Returns the address of the packet's topic. */
    public Address of(Publish packet) {
        int slot = packet.topicHash() & SLOTS - 1;
        Address known = addresses[slot];
        ByteBuf name = names[slot];
        if (known != null && name != null && isTopic(packet, name)) {
            return known;
        }
        Address made = Address.copy(packet.frame(), packet.topicIndex(), packet.topicLength());
        addresses[slot] = made;
        names[slot] = Unpooled.wrappedBuffer(made.bytes());
        return made;
    }

    private static boolean isTopic(Publish packet, ByteBuf name) {
        int length = packet.topicLength();
        return name.readableBytes() == length
                && ByteBufUtil.equals(packet.frame(), packet.topicIndex(), name, 0, length);
    }
}
