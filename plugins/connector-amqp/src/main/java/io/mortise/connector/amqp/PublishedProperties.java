// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;

import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The properties with which a message was published to this broker's AMQP listener. */
final class PublishedProperties {
    /** The weight and the body size, which precede the properties in a content header. */
    private static final int PREFIX_BYTES = Short.BYTES + Long.BYTES;

    private PublishedProperties() {}

    /**
     * Decodes the header {@link HeaderNames#AMQP}. Returns empty properties if there is none.
     *
     * @throws IllegalArgumentException if the client library cannot read them
     */
    static BasicProperties of(List<Header> headers) {
        for (Header header : headers) {
            if (header.name().equals(HeaderNames.AMQP)) {
                return decode(ByteBuffer.wrap(header.value()));
            }
        }
        return new BasicProperties();
    }

    private static BasicProperties decode(ByteBuffer envelope) {
        try {
            skipShortString(envelope); // the exchange
            skipShortString(envelope); // the routing key
            var content = new byte[PREFIX_BYTES + envelope.remaining()];
            envelope.get(content, PREFIX_BYTES, envelope.remaining());
            return new BasicProperties(new DataInputStream(new ByteArrayInputStream(content)));
        } catch (IOException | RuntimeException unreadable) {
            throw new IllegalArgumentException("its AMQP properties cannot be read", unreadable);
        }
    }

    private static void skipShortString(ByteBuffer in) {
        int length = Byte.toUnsignedInt(in.get());
        in.position(in.position() + length);
    }
}
