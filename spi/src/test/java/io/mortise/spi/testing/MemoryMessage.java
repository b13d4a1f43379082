// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Message;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.testing.stubs.StoredMessageStub;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A message in a {@link MemoryQueue}. Messages are ordered by arrival. */
final class MemoryMessage implements StoredMessageStub, Comparable<MemoryMessage> {
    private final long number;
    private final Address address;
    private final List<Header> headers;
    private final byte[] payload;
    private int returns;
    private @Nullable DeathReason death;

    /**
     * Creates a copy of a published message.
     *
     * @param message borrowed; the caller keeps ownership of the payload
     */
    MemoryMessage(long number, Message message) {
        this.number = number;
        this.address = message.address();
        this.headers = List.copyOf(message.headers());
        this.payload = ByteBufUtil.getBytes(message.payload());
    }

    void cameBack() {
        returns++;
    }

    void dies(DeathReason reason) {
        death = reason;
        returns = 0;
    }

    @Nullable DeathReason death() {
        return death;
    }

    QueueDelivery to(long tag) {
        return new Sent(this, tag);
    }

    private record Sent(MemoryMessage stored, long tag) implements QueueDelivery {
        @Override
        public boolean redelivered() {
            return stored.returns > 0;
        }

        @Override
        public int returns() {
            return stored.returns;
        }

        @Override
        public @Nullable DeathReason death() {
            return stored.death;
        }

        @Override
        public Delivery message() {
            throw new UnsupportedOperationException(
                    "MemoryMessage does not support session deliveries");
        }

        @Override
        public int partition() {
            return -1;
        }

        @Override
        public @Nullable ByteBuf recordFields() {
            return null;
        }

        @Override
        public boolean acquiredBefore() {
            return redelivered();
        }

        @Override
        public byte @Nullable [] note() {
            return null;
        }

        @Override
        public long remaining() {
            return 0;
        }
    }

    @Override
    public int compareTo(MemoryMessage other) {
        return Long.compare(number, other.number);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MemoryMessage that && number == that.number;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(number);
    }

    @Override
    public Address address() {
        return address;
    }

    @Override
    public ByteBuf payload() {
        return Unpooled.wrappedBuffer(payload);
    }

    @Override
    public List<Header> headers() {
        return headers.stream()
                .filter(it -> !it.name().startsWith(HeaderNames.RESERVED_PREFIX))
                .toList();
    }

    @Override
    public @Nullable ByteBuf reserved(char letter) {
        for (Header header : headers) {
            if (header.name().equals(HeaderNames.RESERVED_PREFIX + letter)) {
                return Unpooled.wrappedBuffer(header.value());
            }
        }
        return null;
    }

    @Override
    public long remainingExpirySeconds() {
        return -1;
    }

    @Override
    public boolean utf8Payload() {
        return false;
    }

    @Override
    public long timestampMillis() {
        return 0;
    }

    @Override
    public @Nullable ReferenceCounted attachment(int kind) {
        return null;
    }

    @Override
    public void attach(int kind, ReferenceCounted encoding) {
        encoding.release();
    }
}
