// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.TopicId;
import io.mortise.spi.storage.KeyValueBatch;
import io.mortise.spi.storage.KeyValueSpace;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Stores the states of a {@link StateLog} as of a checkpoint in an ordered key-value store. The
 * index is rebuilt from the log whenever its validity is in doubt. Each key begins with one byte
 * for the shard and one for the entry type. Thread-safe; all methods may block.
 */
public final class StateIndex {
    private static final int FORMAT = 2;
    private static final byte CHECKPOINT = 0;
    private static final byte STATE = 1;
    private static final byte AWAKE = 2;
    private static final byte DEADLINE = 3;
    private static final byte END = 4;
    private static final byte[] NOTHING = {};
    private static final int CHECKPOINT_BYTES = 4 + 16 + 4 + 8 + 8 + 8 * StateCodec.TALLIES;
    private static final int ROW_HEADER = 1 + 8 + 4;

    private final KeyValueSpace space;

    /** The shards whose last write failed, and may or may not have been applied. */
    private final Set<Integer> uncertain = ConcurrentHashMap.newKeySet();

    /** Creates an index that owns {@code space} and closes it when it is closed. */
    public StateIndex(KeyValueSpace space) {
        this.space = space;
    }

    /**
     * The log position that the indexed states of a shard correspond to.
     *
     * @param epoch the leader epoch of the log
     * @param atMillis the wall-clock time of the checkpoint
     * @param tallies the sums over the states, as computed by {@link StateCodec#tally}
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record Checkpoint(TopicId topic, int epoch, long offset, long atMillis, long[] tallies) {}

    /**
     * The index metadata of one state.
     *
     * @param there true if the index contains the state
     * @param awake true if the state must be kept in memory
     * @param deadlineMillis the time at which the state needs attention, or {@link Long#MAX_VALUE}
     *     for never
     */
    record Row(boolean there, boolean awake, long deadlineMillis) {
        static final Row ABSENT = new Row(false, false, Long.MAX_VALUE);
    }

    /**
     * A serialized state that was read from the index.
     *
     * @param nextSlot the slot of the state's next change in the log
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record Found(Row row, int nextSlot, byte[] state) {}

    /** Returns the checkpoint of a shard, or null if there is none in a supported format. */
    @Nullable Checkpoint checkpoint(int shard) throws IOException {
        byte[] bytes = space.get(key(shard, CHECKPOINT, NOTHING));
        if (bytes == null || bytes.length != CHECKPOINT_BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.getInt() != FORMAT) {
            return null;
        }
        UUID topic = new UUID(in.getLong(), in.getLong());
        long[] tallies = new long[StateCodec.TALLIES];
        var at =
                new Checkpoint(
                        new TopicId(topic), in.getInt(), in.getLong(), in.getLong(), tallies);
        in.asLongBuffer().get(tallies);
        return at;
    }

    @Nullable Found get(int shard, String name) throws IOException {
        byte[] bytes = space.get(key(shard, STATE, name.getBytes(UTF_8)));
        if (bytes == null) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Row row = new Row(true, in.get() != 0, in.getLong());
        int nextSlot = in.getInt();
        byte[] state = new byte[in.remaining()];
        in.get(state);
        return new Found(row, nextSlot, state);
    }

    /** Returns the keys of the states that must be kept in memory. */
    List<String> awake(int shard) throws IOException {
        List<String> names = new ArrayList<>();
        try (var snapshot = space.snapshot();
                var each =
                        snapshot.scan(key(shard, AWAKE, NOTHING), key(shard, DEADLINE, NOTHING))) {
            while (each.next()) {
                names.add(name(each.key(), 2));
            }
        }
        return names;
    }

    /** Visits the key and the serialized state of each row. */
    void each(int shard, BiConsumer<String, ByteBuf> visitor) throws IOException {
        try (var snapshot = space.snapshot();
                var each = snapshot.scan(key(shard, STATE, NOTHING), key(shard, AWAKE, NOTHING))) {
            while (each.next()) {
                visitor.accept(
                        name(each.key(), 2),
                        Unpooled.wrappedBuffer(each.value()).skipBytes(ROW_HEADER));
            }
        }
    }

    /** Receives the deadlines of states. */
    public interface DeadlineVisitor {
        void deadline(String name, long atMillis);
    }

    /** Visits the states with the earliest deadlines before the given time, at most {@code max}. */
    void due(int shard, long beforeMillis, int max, DeadlineVisitor visitor) throws IOException {
        byte[] to = key(shard, DEADLINE, bytes(beforeMillis));
        try (var snapshot = space.snapshot();
                var each = snapshot.scan(key(shard, DEADLINE, NOTHING), to)) {
            for (int i = 0; i < max && each.next(); i++) {
                byte[] key = each.key();
                visitor.deadline(name(key, 2 + Long.BYTES), ByteBuffer.wrap(key).getLong(2));
            }
        }
    }

    /** Deletes all entries of a shard. */
    void clear(int shard) throws IOException {
        space.write(
                new KeyValueBatch()
                        .deleteRange(key(shard, CHECKPOINT, NOTHING), key(shard, END, NOTHING)));
    }

    void close() throws IOException {
        space.close();
    }

    /** A set of changes that is written atomically. Not thread-safe. */
    final class Changes {
        private final KeyValueBatch batch = new KeyValueBatch();
        private final Map<String, Row> rows = new HashMap<>();
        private final int shard;

        Changes(int shard) {
            this.shard = shard;
        }

        void put(String name, Row before, Row row, int nextSlot, byte[] state) {
            byte[] key = name.getBytes(UTF_8);
            rows.put(name, row);
            takeAside(key, before, row);
            ByteBuffer out = ByteBuffer.allocate(ROW_HEADER + state.length);
            out.put((byte) (row.awake() ? 1 : 0)).putLong(row.deadlineMillis()).putInt(nextSlot);
            out.put(state);
            batch.put(key(shard, STATE, key), out.array());
            if (row.awake()) {
                batch.put(key(shard, AWAKE, key), NOTHING);
            }
            if (row.deadlineMillis() < Long.MAX_VALUE) {
                batch.put(deadlineKey(key, row), NOTHING);
            }
        }

        void delete(String name, Row before) {
            byte[] key = name.getBytes(UTF_8);
            rows.put(name, Row.ABSENT);
            takeAside(key, before, Row.ABSENT);
            batch.delete(key(shard, STATE, key));
        }

        private void takeAside(byte[] key, Row before, Row after) {
            if (before.awake() && !after.awake()) {
                batch.delete(key(shard, AWAKE, key));
            }
            boolean moved = before.deadlineMillis() != after.deadlineMillis();
            if (moved && before.deadlineMillis() < Long.MAX_VALUE) {
                batch.delete(deadlineKey(key, before));
            }
        }

        private byte[] deadlineKey(byte[] key, Row row) {
            ByteBuffer out = ByteBuffer.allocate(Long.BYTES + key.length);
            return key(shard, DEADLINE, out.putLong(row.deadlineMillis()).put(key).array());
        }

        /** Writes all changes together with their checkpoint. */
        void write(Checkpoint at) throws IOException {
            UUID topic = at.topic().uuid();
            ByteBuffer out = ByteBuffer.allocate(CHECKPOINT_BYTES).putInt(FORMAT);
            out.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
            out.putInt(at.epoch()).putLong(at.offset()).putLong(at.atMillis());
            out.asLongBuffer().put(at.tallies());
            batch.put(key(shard, CHECKPOINT, NOTHING), out.array());
            if (!uncertain.add(shard)) {
                takeAsideStoredRows();
            }
            space.write(batch);
            uncertain.remove(shard);
        }

        /** Deletes the secondary keys of a failed write, which the caller takes as not applied. */
        private void takeAsideStoredRows() throws IOException {
            for (Map.Entry<String, Row> change : rows.entrySet()) {
                Found stored = get(shard, change.getKey());
                if (stored != null) {
                    takeAside(change.getKey().getBytes(UTF_8), stored.row(), change.getValue());
                }
            }
        }
    }

    private static byte[] key(int shard, byte kind, byte[] rest) {
        byte[] key = new byte[2 + rest.length];
        key[0] = (byte) shard;
        key[1] = kind;
        System.arraycopy(rest, 0, key, 2, rest.length);
        return key;
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static String name(byte[] key, int from) {
        return new String(key, from, key.length - from, UTF_8);
    }
}
