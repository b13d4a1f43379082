// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.state.StateCodec;
import io.mortise.spi.TopicId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Encodes and applies the events of {@link Positions}. An event is one type byte followed by
 * big-endian fields; a string is preceded by its 32-bit length. Type values are never reused.
 */
final class PositionEvents implements StateCodec<PositionState> {
    /** The index of the tally of {@link PositionState#heapBytes}. */
    static final int HEAP_TALLY = 0;

    private static final byte STATE = 1;
    private static final byte BEGUN = 2;
    private static final byte WRITTEN = 3;
    private static final byte ENLISTED = 4;
    private static final byte COMMITTED = 5;
    private static final byte OVER = 6;
    private static final byte ENDED = 7;

    /** The length that encodes a null string. */
    private static final int NO_TEXT = -1;

    /** Encodes the start of a new writer, which fences earlier epochs. */
    static ByteBuf begun(long epoch) {
        return Unpooled.buffer().writeByte(BEGUN).writeLong(epoch);
    }

    /** Encodes changed positions. A null value removes its key. */
    static ByteBuf written(Map<String, ? extends @Nullable String> changes) {
        ByteBuf out = Unpooled.buffer().writeByte(WRITTEN);
        writeTexts(out, changes);
        return out;
    }

    /** Encodes that a producer is about to write to additional partitions. */
    static ByteBuf enlisted(long producerId, Collection<PartitionKey> partitions) {
        ByteBuf out = Unpooled.buffer().writeByte(ENLISTED).writeLong(producerId);
        writePartitions(out, partitions);
        return out;
    }

    /** Encodes the commit of a transaction, with the positions after its records. */
    static ByteBuf committed(
            long producerId,
            short epoch,
            Collection<PartitionKey> partitions,
            Map<String, ? extends @Nullable String> changes) {
        ByteBuf out = Unpooled.buffer().writeByte(COMMITTED).writeLong(producerId);
        writePartitions(out.writeShort(epoch), partitions);
        writeTexts(out, changes);
        return out;
    }

    /** Encodes that a producer can no longer commit. */
    static ByteBuf over(long producerId) {
        return Unpooled.buffer().writeByte(OVER).writeLong(producerId);
    }

    /** Encodes that all transactions of a producer have their markers in every partition. */
    static ByteBuf ended(long producerId) {
        return Unpooled.buffer().writeByte(ENDED).writeLong(producerId);
    }

    /** Encodes a snapshot of the state without its positions. */
    static ByteBuf emptied(PositionState state) {
        ByteBuf out = Unpooled.buffer();
        writeState(out, state, Map.of());
        return out;
    }

    /** Encodes a new state that has only texts. */
    static ByteBuf created(Map<String, String> texts) {
        ByteBuf out = Unpooled.buffer();
        writeState(out, new PositionState(), texts);
        return out;
    }

    @Override
    public void tally(PositionState state, int sign, long[] sums) {
        sums[HEAP_TALLY] += sign * state.heapBytes();
    }

    @Override
    public @Nullable PositionState apply(
            String key, @Nullable PositionState current, @Nullable ByteBuf event) {
        if (event == null) {
            return null;
        }
        ByteBuf in = event.duplicate();
        byte kind = in.readByte();
        PositionState state = kind == STATE || current == null ? new PositionState() : current;
        switch (kind) {
            case STATE -> {
                state.number = in.readLong();
                state.slots = in.readInt();
                state.epoch = in.readLong();
                readTexts(in, state);
                readProducers(in, state.producers);
            }
            case BEGUN -> state.epoch = in.readLong();
            case WRITTEN -> readTexts(in, state);
            case ENLISTED -> readPartitions(in, producer(state, in.readLong()).enlisted);
            case COMMITTED -> {
                ProducerTransactions producer = producer(state, in.readLong());
                readCommitted(in, producer);
                readTexts(in, state);
            }
            case OVER -> producer(state, in.readLong()).over = true;
            case ENDED -> state.producers.remove(in.readLong());
            default -> throw new IllegalStateException("unknown position event type " + kind);
        }
        return state;
    }

    @Override
    public boolean begins(ByteBuf event) {
        byte kind = event.getByte(event.readerIndex());
        return kind == STATE || kind == BEGUN;
    }

    @Override
    public boolean isSnapshot(ByteBuf event) {
        return event.getByte(event.readerIndex()) == STATE;
    }

    @Override
    public boolean encode(String key, PositionState state, ByteBuf out) {
        writeState(out, state, state.texts);
        return true;
    }

    private static void writeState(ByteBuf out, PositionState state, Map<String, String> texts) {
        out.writeByte(STATE).writeLong(state.number).writeInt(state.slots).writeLong(state.epoch);
        writeTexts(out, texts);
        out.writeInt(state.producers.size());
        state.producers.forEach(
                (id, producer) -> {
                    out.writeLong(id).writeBoolean(producer.over).writeShort(producer.committed);
                    writePartitions(out, producer.committedIn);
                    writePartitions(out, producer.enlisted);
                });
    }

    private static void readProducers(ByteBuf in, Map<Long, ProducerTransactions> producers) {
        for (int i = in.readInt(); i > 0; i--) {
            var producer = new ProducerTransactions();
            producers.put(in.readLong(), producer);
            producer.over = in.readBoolean();
            readCommitted(in, producer);
            readPartitions(in, producer.enlisted);
        }
    }

    private static void readCommitted(ByteBuf in, ProducerTransactions producer) {
        producer.committed = in.readShort();
        producer.committedIn = new LinkedHashSet<>();
        readPartitions(in, producer.committedIn);
    }

    private static ProducerTransactions producer(PositionState state, long id) {
        return state.producers.computeIfAbsent(id, unknown -> new ProducerTransactions());
    }

    private static void writePartitions(ByteBuf out, Collection<PartitionKey> partitions) {
        out.writeInt(partitions.size());
        for (PartitionKey each : partitions) {
            UUID topic = each.topic().uuid();
            out.writeLong(topic.getMostSignificantBits());
            out.writeLong(topic.getLeastSignificantBits());
            out.writeInt(each.index());
        }
    }

    private static void readPartitions(ByteBuf in, Set<PartitionKey> partitions) {
        for (int i = in.readInt(); i > 0; i--) {
            var topic = new TopicId(new UUID(in.readLong(), in.readLong()));
            partitions.add(new PartitionKey(topic, in.readInt()));
        }
    }

    @Override
    public String afterDamage() {
        return "The connectors with these names restart from the beginning unless an external"
                + " system stores their positions, so records may be delivered again";
    }

    private static void writeTexts(ByteBuf out, Map<String, ? extends @Nullable String> texts) {
        out.writeInt(texts.size());
        texts.forEach(
                (key, text) -> {
                    writeText(out, key);
                    writeText(out, text);
                });
    }

    private static void writeText(ByteBuf out, @Nullable String text) {
        if (text == null) {
            out.writeInt(NO_TEXT);
        } else {
            byte[] bytes = text.getBytes(UTF_8);
            out.writeInt(bytes.length).writeBytes(bytes);
        }
    }

    private static void readTexts(ByteBuf in, PositionState state) {
        for (int i = in.readInt(); i > 0; i--) {
            String key = in.readString(in.readInt(), UTF_8);
            int length = in.readInt();
            state.set(key, length == NO_TEXT ? null : in.readString(length, UTF_8));
        }
    }
}
