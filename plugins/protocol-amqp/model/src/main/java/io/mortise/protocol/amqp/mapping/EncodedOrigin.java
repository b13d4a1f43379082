// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.mapping;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ShortStrings;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/**
 * The exchange and routing key of a message, encoded for the log. {@link HeaderNames#AMQP} has room
 * for 255 bytes of a key. The address of another protocol can be longer, and access rules and
 * bindings need all of it, so such a key is also stored in {@link HeaderNames#AMQP_KEYS}.
 */
public final class EncodedOrigin {
    private final byte[] shortStrings;
    private final @Nullable String longKey;

    public EncodedOrigin(String exchange, String routingKey) {
        ByteBuf out = Unpooled.buffer(64);
        ShortStrings.write(exchange, out);
        ShortStrings.write(routingKey, out);
        this.shortStrings = ByteBufUtil.getBytes(out);
        this.longKey = ShortStrings.fits(routingKey) ? null : routingKey;
    }

    /** Returns the header {@link HeaderNames#AMQP} of a message with this origin. */
    Header envelope(BasicProperties properties) {
        return new Header(HeaderNames.AMQP, properties.appendTo(shortStrings));
    }

    /** Returns the routing key if the {@link #envelope} truncates it, and otherwise null. */
    @Nullable String longKey() {
        return longKey;
    }
}
