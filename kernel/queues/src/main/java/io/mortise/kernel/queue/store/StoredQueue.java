// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.store;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.OffsetsByLevel;
import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The stored state of a durable queue, as read during recovery. Not thread-safe. */
public final class StoredQueue {
    /** {@link PartitionState#looked} in a partition that had no leader when a filter was added. */
    public static final long UNSETTLED = -1;

    /** The value of {@link #uncommittedFrom} for a queue that reads committed records only. */
    public static final long COMMITTED_ONLY = Long.MAX_VALUE;

    /** The queue's stored state in one partition. */
    public static final class PartitionState {
        /** The offset below which the queue has read all records that became visible. */
        public long looked;

        /**
         * The read position inside the transaction at that offset; see {@link LogPosition#within}.
         */
        public long within = LogPosition.OUTSIDE;

        /** The offset below which messages may have been delivered. */
        public long handed;

        /** True if the queue also has no messages below the {@code IdleCheckpoint} of its shard. */
        public boolean idle;

        // Null while empty, because most queues have no messages in most partitions.
        private @Nullable Offsets left;
        private @Nullable Offsets done;
        private @Nullable OffsetsByLevel dead;

        /** The nonzero return counts, by offset. */
        public Map<Long, Integer> returns = Map.of();

        /** The notes of messages, by offset. */
        public Map<Long, byte[]> notes = Map.of();

        /** The serialized {@code MessageAttributes} of the remaining messages, or null if none. */
        public @Nullable ByteBuf messageAttributes;

        /** The leases in the order of their offsets, or null if there never was one. */
        public @Nullable Map<Long, StoredLease> leases;

        /** Marks the partition as idle, with no messages below {@code offset}. */
        public void lookAsIdle(long offset) {
            idle = true;
            looked = offset;
        }

        /** Returns the queue's unacknowledged messages below {@link #looked}. */
        public Offsets left() {
            left = left == null ? new Offsets() : left;
            return left;
        }

        /** Returns the acknowledged messages that recovery may read again and must skip. */
        public Offsets done() {
            done = done == null ? new Offsets() : done;
            return done;
        }

        /** Returns the kept dead letters, by reason. */
        public OffsetsByLevel dead() {
            dead = dead == null ? new OffsetsByLevel() : dead;
            return dead;
        }

        void acknowledge(long offset) {
            if (dead != null) {
                dead.remove(offset);
            }
            // An unknown message arrived after the snapshot. If it was part of a transaction, its
            // offset may be below the read position.
            if (left == null || !left.remove(offset)) {
                done().add(offset);
            }
            if (!returns.isEmpty()) {
                returns.remove(offset);
            }
            if (!notes.isEmpty()) {
                notes.remove(offset);
            }
        }

        void readNotes(ByteBuf in) {
            notes = notes.isEmpty() ? new HashMap<>() : notes;
            for (int i = in.readInt(); i > 0; i--) {
                long offset = in.readLong();
                notes.put(offset, ByteBufUtil.getBytes(in.readSlice(in.readInt())));
            }
        }

        void die(int level, long offset) {
            left().remove(offset);
            dead().add(level, offset);
        }

        void comeBack(long offset, int count) {
            if (returns.isEmpty()) {
                returns = new HashMap<>();
            }
            returns.put(offset, count);
        }

        /** Reads the sets of remaining messages, followed by the acknowledged and the dead ones. */
        void readSets(ByteBuf in) {
            for (int i = in.readUnsignedShort(); i > 0; i--) {
                Offsets some = Offsets.read(in);
                if (!some.isEmpty()) {
                    left().addAll(some);
                }
            }
            Offsets settled = Offsets.read(in);
            done = settled.isEmpty() ? null : settled;
            OffsetsByLevel died = OffsetsByLevel.read(in);
            dead = died.isEmpty() ? null : died;
        }
    }

    public QueueSpec spec;

    /** The topic of a topic queue, or null for other queues. */
    public @Nullable QueueSource source;

    /** The start offsets of a topic queue, by partition index. */
    public Map<Integer, Long> starts = Map.of();

    /** See {@link QueueReader#uncommittedFrom()}. */
    public long uncommittedFrom = COMMITTED_ONLY;

    public final Set<String> filters = new LinkedHashSet<>();
    public final Map<PartitionKey, PartitionState> places = new HashMap<>();

    StoredQueue(QueueSpec spec) {
        this.spec = spec;
    }

    /** Applies a transaction's acknowledgement. Has no effect if it was already applied. */
    public void acknowledge(QueuedMessage message) {
        PartitionState place = places.get(message.partition());
        if (place != null && !place.idle) {
            place.acknowledge(message.offset());
        }
    }

    void change(QueueOptions options) {
        spec = new QueueSpec(spec.tenant(), spec.name(), true, options, spec.attributes());
    }
}
