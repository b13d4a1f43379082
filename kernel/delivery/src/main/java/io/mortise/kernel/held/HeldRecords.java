// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessage.Property;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Encodes and decodes the records of the log of held messages, as specified in
 * docs/internals/file-formats.md. Stateless.
 */
final class HeldRecords {
    /** The first character of a key, which identifies the record type. */
    static final char MESSAGE = 'm';

    static final char DECISION = 'd';
    static final char APPEND = 'a';
    static final char SOURCE = 's';

    private static final byte VERSION = 1;
    private static final int BYTES_AROUND_A_MESSAGE = 96;

    private HeldRecords() {}

    /** A held message and its destination partition. */
    record Stored(String owner, PartitionKey partition, long heldMillis, HeldMessage message) {
        Envelope envelope() {
            return new Envelope(
                    owner, partition, heldMillis, message.dueMillis(), message.brokerBuilt());
        }
    }

    /** The fields of a message's record that precede its content. */
    record Envelope(
            String owner,
            PartitionKey partition,
            long heldMillis,
            long dueMillis,
            boolean brokerBuilt) {}

    /**
     * The batch that is being appended to a partition, identified by producer id and sequence
     * number.
     */
    record Append(PartitionKey partition, long producerId, int sequence, List<Long> ids) {}

    /**
     * The most recent deduplication numbers of a source, oldest first.
     *
     * @param offset the offset of the source's record
     */
    record Source(long offset, long usedMillis, List<Long> numbers) {}

    static String key(char kind, long id) {
        return kind + Long.toString(id);
    }

    static long id(String key) {
        return Long.parseLong(key, 1, key.length(), 10);
    }

    static String appendKey(PartitionKey partition) {
        return APPEND + partition.topic().toString() + '/' + partition.index();
    }

    /** Returns the approximate size of a message's record in bytes. */
    static long bytes(HeldMessage message) {
        long bytes = (long) length(message.key()) + length(message.value());
        for (Property header : message.headers()) {
            bytes += 2 * Integer.BYTES + header.name().length() + length(header.value());
        }
        return bytes + BYTES_AROUND_A_MESSAGE;
    }

    static ByteBuf encode(Stored stored) {
        HeldMessage message = stored.message();
        ByteBuf out = begin(Math.toIntExact(bytes(message)));
        write(out, stored.owner().getBytes(UTF_8));
        write(out, stored.partition());
        out.writeLong(stored.heldMillis()).writeLong(message.dueMillis());
        out.writeBoolean(message.brokerBuilt());
        write(out, message.key());
        out.writeInt(message.headers().size());
        for (Property header : message.headers()) {
            write(out, header.name().getBytes(UTF_8));
            write(out, header.value());
        }
        write(out, message.value());
        return out;
    }

    static Envelope envelope(ByteBuf in) {
        return new Envelope(
                text(version(in)), partition(in), in.readLong(), in.readLong(), in.readBoolean());
    }

    static Stored stored(ByteBuf in) {
        Envelope it = envelope(in);
        byte[] key = bytes(in);
        List<Property> headers = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            headers.add(new Property(text(in), bytes(in)));
        }
        var message = new HeldMessage(key, bytes(in), headers, it.brokerBuilt, it.dueMillis);
        return new Stored(it.owner, it.partition, it.heldMillis, message);
    }

    static ByteBuf encodeDecision(long dueMillis) {
        return begin(Long.BYTES).writeLong(dueMillis);
    }

    static long decision(ByteBuf in) {
        return version(in).readLong();
    }

    static ByteBuf encode(Append append) {
        ByteBuf out = begin(64);
        write(out, append.partition());
        out.writeLong(append.producerId()).writeInt(append.sequence());
        append.ids().forEach(out::writeLong);
        return out;
    }

    static Append append(ByteBuf in) {
        return new Append(partition(version(in)), in.readLong(), in.readInt(), numbers(in));
    }

    static ByteBuf encode(Source source) {
        ByteBuf out = begin(72).writeLong(source.usedMillis());
        source.numbers().forEach(out::writeLong);
        return out;
    }

    static Source source(ByteBuf in, long offset) {
        return new Source(offset, version(in).readLong(), numbers(in));
    }

    static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private static ByteBuf begin(int expectedBytes) {
        return Unpooled.buffer(1 + expectedBytes).writeByte(VERSION);
    }

    private static ByteBuf version(ByteBuf in) {
        byte version = in.readByte();
        if (version != VERSION) {
            throw new IllegalArgumentException(
                    "a record has version "
                            + version
                            + ", which requires a later release of Mortise");
        }
        return in;
    }

    private static void write(ByteBuf out, PartitionKey partition) {
        UUID topic = partition.topic().uuid();
        out.writeLong(topic.getMostSignificantBits()).writeLong(topic.getLeastSignificantBits());
        out.writeInt(partition.index());
    }

    private static PartitionKey partition(ByteBuf in) {
        return new PartitionKey(new TopicId(new UUID(in.readLong(), in.readLong())), in.readInt());
    }

    private static void write(ByteBuf out, byte @Nullable [] bytes) {
        if (bytes == null) {
            out.writeInt(-1);
        } else {
            out.writeInt(bytes.length).writeBytes(bytes);
        }
    }

    private static byte @Nullable [] bytes(ByteBuf in) {
        int length = in.readInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }

    private static String text(ByteBuf in) {
        return new String(Objects.requireNonNull(bytes(in)), UTF_8);
    }

    private static List<Long> numbers(ByteBuf in) {
        List<Long> numbers = new ArrayList<>();
        while (in.isReadable()) {
            numbers.add(in.readLong());
        }
        return numbers;
    }
}
