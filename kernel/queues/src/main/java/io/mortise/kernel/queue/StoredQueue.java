// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** What is kept of a durable queue, for the next process. Not thread-safe. */
final class StoredQueue {
    /** {@link Place#looked} in a partition that had no leader when a filter was added. */
    static final long UNSETTLED = -1;

    /** The value of {@link #uncommittedFrom} for a queue that reads committed records only. */
    static final long COMMITTED_ONLY = Long.MAX_VALUE;

    /** How the queue stands in one partition. */
    static final class Place {
        /** Everything that became visible below was looked at: what is left of it is known. */
        long looked;

        /** So was a part of the transaction there: see {@link LogPosition#within}. */
        long within = LogPosition.OUTSIDE;

        /** Messages below may have been with a consumer. */
        long handed;

        /** Whether nothing is left below any {@link IdleMark} of its shard either. */
        boolean idle;

        // Null while there is nothing: most queues have nothing in most partitions.
        private @Nullable Offsets left;
        private @Nullable Offsets done;
        private @Nullable OffsetsByLevel dead;

        /** How often messages came back, of those that did. */
        Map<Long, Integer> returns = Map.of();

        /** What {@link MessageAttributes} wrote of those that are left; null: nothing. */
        @Nullable ByteBuf messageAttributes;

        /** The leases in the order of their offsets, or null if there never was one. */
        @Nullable Map<Long, Leases.Stored> leases;

        /** Nothing is left below {@code offset}. */
        void lookAsIdle(long offset) {
            idle = true;
            looked = offset;
        }

        /** Messages below {@link #looked} that belong to the queue and are not acknowledged. */
        Offsets left() {
            left = left == null ? new Offsets() : left;
            return left;
        }

        /** Messages that are, and may still have to be looked at. */
        Offsets done() {
            done = done == null ? new Offsets() : done;
            return done;
        }

        /** Messages that are dead and kept, by reason. */
        OffsetsByLevel dead() {
            dead = dead == null ? new OffsetsByLevel() : dead;
            return dead;
        }

        void acknowledge(long offset) {
            if (dead != null) {
                dead.remove(offset);
            }
            // What is not known to be left has come since: below, too, if a transaction held it.
            if (left == null || !left.remove(offset)) {
                done().add(offset);
            }
            if (!returns.isEmpty()) {
                returns.remove(offset);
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

        /** Reads what is left, in as many sets as there are, done and dead. */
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

    QueueSpec spec;

    /** Null: it is no queue over a topic. */
    @Nullable QueueSource source;

    /** Where such a queue was told to begin, by partition. */
    Map<Integer, Long> starts = Map.of();

    /** See {@link QueueReader#uncommittedFrom()}. */
    long uncommittedFrom = COMMITTED_ONLY;

    final Set<String> filters = new LinkedHashSet<>();
    final Map<PartitionKey, Place> places = new HashMap<>();

    StoredQueue(QueueSpec spec) {
        this.spec = spec;
    }

    /** Does nothing if that is known already. */
    void acknowledge(QueuedMessage message) {
        Place place = places.get(message.partition());
        if (place != null && !place.idle) {
            place.acknowledge(message.offset());
        }
    }

    void change(QueueOptions options) {
        spec = new QueueSpec(spec.tenant(), spec.name(), true, options, spec.attributes());
    }
}
