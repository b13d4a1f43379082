// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.OffsetsByLevel;
import io.mortise.kernel.queue.store.StoredQueue.PartitionState;
import io.mortise.kernel.state.StateCodec;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.queue.QueueOptions.RetryDelay;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Encodes and applies the state-log events of a durable queue. An event is one type byte followed
 * by big-endian fields; strings have a 32-bit length prefix. Type codes are never reused.
 */
public final class QueueEvents implements StateCodec<QueueRecord> {
    private static final byte STATE = 1;
    public static final byte FILTER_ADDED = 2;
    public static final byte FILTER_REMOVED = 3;
    private static final byte STANDING = 4;
    private static final byte OPTIONS = 5;
    private static final byte MARK = 6;

    /** The encodings of a partition's state: a snapshot, a delta, or the partition's removal. */
    public static final byte WHOLE = 1;

    public static final byte CHANGES = 2;
    public static final byte GONE = 3;

    /** The snapshot of a partition that has no messages. */
    public static final byte IDLE = 4;

    /** A snapshot whose read position is inside a transaction. */
    public static final byte WHOLE_WITHIN = 5;

    /** Added to one of the above if the partition's leases follow. */
    public static final byte WITH_LEASES = 64;

    /** Added if notes of messages follow, after any leases. */
    public static final byte WITH_NOTES = 32;

    /**
     * Flags of the queue options, which show the options that are set and the fields that follow.
     */
    private static final byte ORDERED_BY_KEY = 1;

    private static final byte RETRY_DELAY = 2;
    private static final byte MAX_IN_FLIGHT = 4;
    private static final byte ORDER_HEADER = 8;

    /**
     * In place of a partition among the start offsets: the offset is {@link
     * StoredQueue#uncommittedFrom}.
     */
    private static final int UNCOMMITTED_FROM = -1;

    private static final int NUMBER_INDEX = 1;
    private static final int SLOTS_INDEX = NUMBER_INDEX + Long.BYTES;

    private final SharedValues<PartitionKey> partitions = new SharedValues<>(1 << 18);
    private final SharedValues<TenantId> tenants = new SharedValues<>(4_096);
    private final SharedValues<QueueOptions> options = new SharedValues<>(4_096);
    private final SharedValues<Map<String, String>> attributes = new SharedValues<>(4_096);

    private volatile @Nullable Consumer<String> active;

    /**
     * Ends recovery. From now on the running queues own their state, and events are no longer
     * decoded into a second copy.
     *
     * @param retells makes the queue with the given key write a snapshot
     */
    public void live(Consumer<String> retells) {
        active = retells;
    }

    // Encoding of events.

    /** Encodes a snapshot of a queue, which supersedes all its earlier events. */
    public static ByteBuf state(
            QueueSpec spec,
            @Nullable QueueSource source,
            Map<Integer, Long> starts,
            long uncommittedFrom,
            Collection<String> filters,
            Consumer<ByteBuf> partitions) {
        ByteBuf out = Unpooled.buffer().writeByte(STATE).writeLong(0).writeInt(0);
        writeSpec(out, spec);
        out.writeInt(filters.size());
        filters.forEach(filter -> writeText(out, filter));
        partitions.accept(out);
        if (source != null) {
            writePartition(out, new PartitionKey(source.topic(), source.partition()));
            starts.forEach((index, offset) -> out.writeInt(index).writeLong(offset));
            if (uncommittedFrom != StoredQueue.COMMITTED_ONLY) {
                out.writeInt(UNCOMMITTED_FROM).writeLong(uncommittedFrom);
            }
        }
        return out;
    }

    /** See {@code IdleCheckpoint}. */
    public static ByteBuf mark(Map<PartitionKey, Long> looked) {
        ByteBuf out = Unpooled.buffer().writeByte(MARK).writeLong(0).writeInt(0);
        out.writeInt(looked.size());
        looked.forEach((partition, offset) -> writePartition(out, partition).writeLong(offset));
        return out;
    }

    /** Encodes a change of a queue's options. */
    public static ByteBuf options(QueueOptions options) {
        ByteBuf out = Unpooled.buffer().writeByte(OPTIONS);
        writeOptions(out, options);
        return out.writeInt(0);
    }

    /** Begins an event that the updates of {@code partitions} partitions must follow. */
    public static ByteBuf beginUpdates(int partitions) {
        return Unpooled.buffer().writeByte(STANDING).writeInt(partitions);
    }

    // Applying events.

    @Override
    public @Nullable QueueRecord apply(
            String key, @Nullable QueueRecord current, @Nullable ByteBuf event) {
        if (event == null) {
            return null;
        }
        ByteBuf in = event.duplicate();
        byte kind = in.readByte();
        if (kind == STATE) {
            return new QueueRecord(
                    in.readLong(), in.readInt(), active == null ? readState(in) : null);
        } else if (kind == MARK) {
            return new QueueRecord(in.readLong(), in.readInt(), readMark(in));
        }
        StoredQueue stored = current == null ? null : current.stored();
        if (stored != null) {
            apply(stored, kind, in);
        }
        return current; // Null before the queue's first snapshot and after its deletion.
    }

    private void apply(StoredQueue queue, byte kind, ByteBuf in) {
        switch (kind) {
            case FILTER_ADDED -> queue.filters.add(readText(in));
            case FILTER_REMOVED -> queue.filters.remove(readText(in));
            case OPTIONS -> queue.change(readOptions(in));
            case STANDING -> {
                // This event contains only partition states.
            }
            default -> throw new IllegalStateException("queue event of unknown kind " + kind);
        }
        readPlaces(queue, in);
    }

    private void readPlaces(StoredQueue queue, ByteBuf in) {
        for (int i = in.readInt(); i > 0; i--) {
            PartitionKey partition = readPartition(in);
            byte how = in.readByte();
            switch (how & ~(WITH_LEASES | WITH_NOTES)) {
                case WHOLE -> queue.places.put(partition, readPlace(LogPosition.OUTSIDE, in));
                case WHOLE_WITHIN -> queue.places.put(partition, readPlace(in.readLong(), in));
                case CHANGES ->
                        applyChanges(
                                queue.places.computeIfAbsent(
                                        partition, any -> new PartitionState()),
                                in);
                case GONE -> queue.places.remove(partition);
                case IDLE -> queue.places.put(partition, readIdle(in));
                default ->
                        throw new IllegalStateException(
                                "queue event has an unknown partition encoding: " + how);
            }
            if ((how & WITH_LEASES) != 0) {
                PartitionState place = Objects.requireNonNull(queue.places.get(partition));
                place.leases = place.leases == null ? new TreeMap<>() : place.leases;
                StoredLease.read(in, place.leases);
            }
            if ((how & WITH_NOTES) != 0) {
                Objects.requireNonNull(queue.places.get(partition)).readNotes(in);
            }
        }
    }

    private static PartitionState readPlace(long within, ByteBuf in) {
        PartitionState place = new PartitionState();
        place.within = within;
        place.looked = in.readLong();
        place.handed = in.readLong();
        place.readSets(in);
        readReturns(in, place);
        int length = in.readInt();
        place.messageAttributes = length == 0 ? null : Unpooled.copiedBuffer(in.readSlice(length));
        return place;
    }

    private static PartitionState readIdle(ByteBuf in) {
        PartitionState place = new PartitionState();
        place.lookAsIdle(in.readLong());
        return place;
    }

    private static void applyChanges(PartitionState place, ByteBuf in) {
        place.handed = in.readLong();
        OffsetsByLevel.read(in).each(place::die);
        Offsets.read(in).each(place::acknowledge);
        readReturns(in, place);
    }

    private static void readReturns(ByteBuf in, PartitionState place) {
        for (int i = in.readInt(); i > 0; i--) {
            place.comeBack(in.readLong(), in.readInt());
        }
    }

    @Override
    public boolean isSnapshot(ByteBuf event) {
        byte kind = event.getByte(event.readerIndex());
        return kind == STATE || kind == MARK;
    }

    /** Returns the snapshot event with the current change number, so that numbering continues. */
    @Override
    public ByteBuf snapshotToWrite(@Nullable QueueRecord current, ByteBuf event) {
        if (current == null) {
            return event;
        }
        ByteBuf numbered = event.copy();
        numbered.setLong(NUMBER_INDEX, current.number);
        return numbered.setInt(SLOTS_INDEX, current.slots);
    }

    @Override
    public String afterDamage() {
        return "Queues that may have lost a change may redeliver acknowledged messages; dropped"
                + " queues must be declared again";
    }

    /** Encodes nothing, and asks the running queue to write its own snapshot instead. */
    @Override
    public boolean encode(String key, QueueRecord queue, ByteBuf out) {
        Consumer<String> retells = active;
        if (retells != null) {
            retells.accept(key);
        }
        return false;
    }

    // Decoding of snapshots.

    private StoredQueue readState(ByteBuf in) {
        StoredQueue queue = new StoredQueue(readSpec(in));
        for (int i = in.readInt(); i > 0; i--) {
            queue.filters.add(readText(in));
        }
        readPlaces(queue, in);
        if (in.isReadable()) {
            PartitionKey source = readPartition(in);
            queue.source = new QueueSource(source.topic(), source.index());
            queue.starts = new HashMap<>(2);
            while (in.isReadable()) {
                int index = in.readInt();
                if (index == UNCOMMITTED_FROM) {
                    queue.uncommittedFrom = in.readLong();
                } else {
                    queue.starts.put(index, in.readLong());
                }
            }
        }
        return queue;
    }

    private Map<PartitionKey, Long> readMark(ByteBuf in) {
        Map<PartitionKey, Long> looked = new HashMap<>();
        for (int i = in.readInt(); i > 0; i--) {
            looked.put(readPartition(in), in.readLong());
        }
        return looked;
    }

    // Fields.

    private static void writeSpec(ByteBuf out, QueueSpec spec) {
        writeText(out, spec.tenant().name());
        writeText(out, spec.name());
        writeOptions(out, spec.options());
        out.writeInt(spec.attributes().size());
        spec.attributes()
                .forEach(
                        (name, value) -> {
                            writeText(out, name);
                            writeText(out, value);
                        });
    }

    private QueueSpec readSpec(ByteBuf in) {
        TenantId tenant = tenants.of(new TenantId(readText(in)));
        String name = readText(in);
        QueueOptions treated = options.of(readOptions(in));
        Map<String, String> given = new HashMap<>();
        for (int i = in.readInt(); i > 0; i--) {
            given.put(readText(in), readText(in));
        }
        return new QueueSpec(tenant, name, true, treated, attributes.of(Map.copyOf(given)));
    }

    private static void writeOptions(ByteBuf out, QueueOptions options) {
        out.writeInt(options.deliveryLimit()).writeBoolean(options.singleActiveConsumer());
        out.writeLong(options.acknowledgeWithinMillis()).writeLong(options.messageTtlMillis());
        out.writeLong(options.maxMessages()).writeLong(options.maxBytes());
        out.writeBoolean(options.overflow() == Overflow.REFUSE);
        out.writeByte(options.maxPriority()).writeBoolean(options.keepsDead());
        RetryDelay delay = options.retryDelay();
        boolean delays = !delay.equals(RetryDelay.NONE);
        boolean bounded = options.maxInFlight() >= 0;
        out.writeByte(
                (options.orderedByKey() ? ORDERED_BY_KEY : 0)
                        | (delays ? RETRY_DELAY : 0)
                        | (bounded ? MAX_IN_FLIGHT : 0)
                        | (options.orderHeader().isEmpty() ? 0 : ORDER_HEADER));
        if (delays) {
            out.writeLong(delay.millis()).writeLong(delay.mostMillis());
            out.writeBoolean(delay.released()).writeBoolean(delay.failed());
        }
        if (bounded) {
            out.writeInt(options.maxInFlight());
        }
        if (!options.orderHeader().isEmpty()) {
            writeText(out, options.orderHeader());
        }
    }

    private static QueueOptions readOptions(ByteBuf in) {
        QueueOptions known =
                QueueOptions.DEFAULT
                        .withDeliveryLimit(in.readInt())
                        .withSingleActiveConsumer(in.readBoolean())
                        .withAcknowledgeWithin(in.readLong())
                        .withMessageTtl(in.readLong())
                        .withLimits(
                                in.readLong(),
                                in.readLong(),
                                in.readBoolean() ? Overflow.REFUSE : Overflow.DROP_HEAD)
                        .withMaxPriority(in.readUnsignedByte())
                        .withKeepsDead(in.readBoolean());
        byte more = in.readByte();
        RetryDelay delay =
                (more & RETRY_DELAY) == 0
                        ? RetryDelay.NONE
                        : new RetryDelay(
                                in.readLong(), in.readLong(), in.readBoolean(), in.readBoolean());
        return known.withOrderedByKey((more & ORDERED_BY_KEY) != 0)
                .withRetryDelay(delay)
                .withMaxInFlight((more & MAX_IN_FLIGHT) == 0 ? -1 : in.readInt())
                .withOrderHeader((more & ORDER_HEADER) == 0 ? "" : readText(in));
    }

    /** Writes the topic id and the index of a partition, and returns {@code out}. */
    public static ByteBuf writePartition(ByteBuf out, PartitionKey partition) {
        UUID uuid = partition.topic().uuid();
        out.writeLong(uuid.getMostSignificantBits()).writeLong(uuid.getLeastSignificantBits());
        return out.writeInt(partition.index());
    }

    private PartitionKey readPartition(ByteBuf in) {
        UUID uuid = new UUID(in.readLong(), in.readLong());
        return partitions.of(new PartitionKey(new TopicId(uuid), in.readInt()));
    }

    /** Writes a string with its length prefix. */
    public static void writeText(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    private static String readText(ByteBuf in) {
        byte[] bytes = new byte[in.readInt()];
        in.readBytes(bytes);
        return new String(bytes, UTF_8);
    }
}
