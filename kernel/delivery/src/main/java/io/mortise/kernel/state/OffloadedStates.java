// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Moves unused states of a {@link StateLog} out of memory into a {@link StateIndex}. A state
 * changes only while it is in memory, so a caller must pin it first. Changed states are written
 * every few seconds with a checkpoint of the log offset, once the log is durable up to that offset.
 * A restart replays the log from the checkpoint.
 *
 * @param <V> the state under one key, a {@link IncrementalState}
 */
final class OffloadedStates<V> {
    private static final Logger LOG = LoggerFactory.getLogger(OffloadedStates.class);
    private static final long WAIT_NANOS = 10_000_000L;

    /**
     * The maximum age of a checkpoint: half the tombstone retention. An older index is rebuilt at
     * once. For a younger one, the replay checks that no record after the checkpoint is missing.
     */
    private static final long OLDEST_MILLIS = 12 * 3_600_000L;

    /** Records that a replay applies before it moves their states to the index. */
    private static final int REPLAYED_PER_WRITE = 4096;

    private final StateIndex index;
    private final StateCodec<V> codec;
    private final DeliveryServices services;
    private final List<ShardTracker> shelves = new ArrayList<>();
    private volatile boolean closed;

    /** The bookkeeping of one shard. Guarded by the shard's lock. */
    private static final class ShardTracker {
        /** The keys changed since the last write, with their current rows in the index. */
        Map<String, StateIndex.Row> dirty = new HashMap<>();

        /** The keys of states that were loaded from the index and are candidates for eviction. */
        final Set<String> woken = new HashSet<>();

        /** The holder of each pinned state. */
        final Map<String, Object> pinned = new HashMap<>();

        /** The keys removed from memory whose deletion from the index is in progress. */
        final Set<String> deleting = new HashSet<>();

        long writes;
        boolean writing;
        int replayed;
    }

    OffloadedStates(StateIndex index, StateCodec<V> codec, DeliveryServices services) {
        this.index = index;
        this.codec = codec;
        this.services = services;
        for (int i = 0; i < StateRecords.SHARDS; i++) {
            shelves.add(new ShardTracker());
        }
    }

    private static IncrementalState folded(Object state) {
        return (IncrementalState) state;
    }

    private ShardTracker shelf(StateLog.Shard<V> shard) {
        return shelves.get(shard.index);
    }

    // Notifications from the state log. The caller holds the shard's lock.

    /** Called before a state is changed or removed. */
    void changing(StateLog.Shard<V> shard, String key, @Nullable V before) {
        Map<String, StateIndex.Row> dirty = shelf(shard).dirty;
        if (!dirty.containsKey(key)) {
            dirty.put(key, before == null ? StateIndex.Row.ABSENT : folded(before).row);
        }
    }

    /** Called when a shard's states are cleared in order to be replayed. */
    void cleared(StateLog.Shard<V> shard) {
        ShardTracker shelf = shelf(shard);
        shelf.dirty = new HashMap<>();
        shelf.woken.clear();
        shelf.pinned.clear();
        shelf.writes++;
    }

    /**
     * Returns true if an index write is in progress. {@link #begin} must not be called during one.
     */
    boolean writing(StateLog.Shard<V> shard) {
        shard.lock.lock();
        try {
            return shelf(shard).writing;
        } finally {
            shard.lock.unlock();
        }
    }

    // Loading states from the index. These methods may block.

    /**
     * Prepares the replay of a shard, and loads the states that must stay in memory.
     *
     * @return the checkpoint's offset, or -1 if the index is empty and the whole log must be read
     */
    long begin(StateLog.Shard<V> shard, Partition partition) throws IOException {
        StateIndex.Checkpoint at = index.checkpoint(shard.index);
        if (at == null || !fits(at, partition)) {
            if (at != null) {
                LOG.warn(
                        "Rebuilding the state index of log {}: its checkpoint (epoch {}, offset {})"
                                + " is too old or does not match the log",
                        partition.logId(),
                        at.epoch(),
                        at.offset());
            }
            index.clear(shard.index);
            return -1;
        }
        shard.lock.lock();
        try {
            System.arraycopy(at.tallies(), 0, shard.tallies, 0, StateCodec.TALLIES);
        } finally {
            shard.lock.unlock();
        }
        for (String key : index.awake(shard.index)) {
            with(shard, key, state -> state);
        }
        return at.offset();
    }

    /** Deletes a shard's rows and its checkpoint, so that the next replay rebuilds them. */
    void discard(StateLog.Shard<V> shard) {
        try {
            index.clear(shard.index);
        } catch (IOException | IllegalStateException e) {
            failed(e);
        }
    }

    /**
     * Returns true if a checkpoint is usable. It is not if a power loss truncated the log before
     * it, or if compaction may have removed a later tombstone.
     */
    private boolean fits(StateIndex.Checkpoint at, Partition partition) {
        return at.topic().equals(partition.topic().id())
                && at.offset() <= partition.logEndOffset()
                && partition.endOffsetOf(at.epoch()).endOffset() >= at.offset()
                && services.clock().wallMillis() - at.atMillis() < OLDEST_MILLIS;
    }

    /**
     * Applies {@code look} under the shard's lock to the state of a key, or to null if there is
     * none.
     */
    <T extends @Nullable Object> T with(
            StateLog.Shard<V> shard, String key, Function<@Nullable V, T> look) {
        ShardTracker shelf = shelf(shard);
        StateIndex.@Nullable Found found = null;
        long readAt = -1;
        while (true) {
            shard.lock.lock();
            try {
                V state = shard.states.get(key);
                if (state != null || shelf.dirty.containsKey(key) || shelf.deleting.contains(key)) {
                    return look.apply(state);
                }
                if (readAt == shelf.writes) {
                    return look.apply(found == null ? null : wake(shard, key, found));
                }
                readAt = shelf.writes;
            } finally {
                shard.lock.unlock();
            }
            found = read(shard, key);
        }
    }

    /**
     * Returns true if a state exists now, without loading it. A scan of the index also finds states
     * whose deletion was not written yet when the scan began. May block.
     */
    boolean exists(StateLog.Shard<V> shard, String key) {
        ShardTracker shelf = shelf(shard);
        shard.lock.lock();
        try {
            boolean inMemory = shard.states.containsKey(key);
            if (inMemory || shelf.dirty.containsKey(key) || shelf.deleting.contains(key)) {
                return inMemory;
            }
        } finally {
            shard.lock.unlock();
        }
        return read(shard, key) != null;
    }

    private StateIndex.@Nullable Found read(StateLog.Shard<V> shard, String key) {
        try {
            return index.get(shard.index, key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private @Nullable V wake(StateLog.Shard<V> shard, String key, StateIndex.Found found) {
        V state = codec.apply(key, null, Unpooled.wrappedBuffer(found.state()));
        if (state != null) {
            folded(state).row = found.row();
            folded(state).resume(found.nextSlot());
            shard.states.put(key, state);
            shelf(shard).woken.add(key);
        }
        return state;
    }

    /** Keeps a state in memory until the same holder calls {@link #unpin}. */
    void pin(StateLog.Shard<V> shard, String key, Object holder) {
        with(shard, key, state -> shelf(shard).pinned.put(key, holder));
    }

    void unpin(StateLog.Shard<V> shard, String key, Object holder) {
        shard.lock.lock();
        try {
            shelf(shard).pinned.remove(key, holder);
            shelf(shard).woken.add(key);
        } finally {
            shard.lock.unlock();
        }
    }

    /** Returns true if the holder's pin is still valid. Reloading the shard drops all pins. */
    boolean pinned(StateLog.Shard<V> shard, String key, Object holder) {
        shard.lock.lock();
        try {
            return holder.equals(shelf(shard).pinned.get(key));
        } finally {
            shard.lock.unlock();
        }
    }

    /** Visits the states with a deadline before the given time. */
    void due(long beforeMillis, int maxPerShard, StateIndex.DeadlineVisitor visitor) {
        try {
            for (int i = 0; i < StateRecords.SHARDS; i++) {
                index.due(i, beforeMillis, maxPerShard, visitor);
            }
        } catch (IOException | IllegalStateException e) {
            failed(e);
        }
    }

    /** Visits the key and the serialized state of each of a shard's rows in the index. */
    void each(StateLog.Shard<V> shard, BiConsumer<String, ByteBuf> visitor) {
        try {
            index.each(shard.index, visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void failed(Exception e) {
        if (!closed) {
            LOG.error("Cannot access the session index; unused sessions stay in memory", e);
        }
    }

    // Writing states to the index and evicting them.

    /** A snapshot of the changed states at a checkpoint. */
    private final class Snapshot {
        final StateLog.Shard<V> shard;
        final Map<String, StateIndex.Row> before;
        final Map<String, StateIndex.Row> after = new HashMap<>();
        final StateIndex.Changes changes;
        final StateIndex.Checkpoint at;
        final Partition partition;
        final long writes;
        final int shardEpoch;

        Snapshot(StateLog.Shard<V> shard, Partition partition, long end, long atMillis) {
            ShardTracker shelf = shelf(shard);
            this.shard = shard;
            this.partition = partition;
            this.before = shelf.dirty;
            this.changes = index.new Changes(shard.index);
            this.writes = shelf.writes;
            this.shardEpoch = shard.epoch;
            this.at =
                    new StateIndex.Checkpoint(
                            partition.topic().id(),
                            shard.epoch == -1 ? shard.readEpoch : shard.epoch,
                            end,
                            atMillis,
                            shard.tallies.clone());
            shelf.dirty = new HashMap<>();
            before.forEach(this::add);
        }

        private void add(String key, StateIndex.Row was) {
            V state = shard.states.get(key);
            if (state == null) {
                after.put(key, StateIndex.Row.ABSENT);
                shelf(shard).deleting.add(key);
                changes.delete(key, was);
                return;
            }
            var row =
                    new StateIndex.Row(
                            true, codec.mustStayInMemory(state), codec.deadlineMillis(state));
            ByteBuf whole = Unpooled.buffer();
            codec.encode(key, state, whole);
            after.put(key, row);
            changes.put(key, was, row, folded(state).nextSlot(), ByteBufUtil.getBytes(whole));
        }
    }

    /**
     * Writes changed states to the index and evicts unused ones. Must be called outside the event
     * loops, and not concurrently.
     */
    void flush(StateLog.Shard<V> shard, @Nullable Partition partition) {
        Snapshot picture;
        shard.lock.lock();
        try {
            ShardTracker shelf = shelf(shard);
            boolean loaded = shard.epoch != -1 || shard.followed != null;
            if (partition == null || shelf.writing || !loaded || closed) {
                return;
            }
            if (shelf.dirty.isEmpty()) {
                evict(shard, List.copyOf(shelf.woken));
                return;
            }
            shelf.writing = true;
            picture = new Snapshot(shard, partition, shard.end, services.clock().wallMillis());
        } finally {
            shard.lock.unlock();
        }
        writeOnceDurable(picture);
    }

    /**
     * Called after each replayed record, so that rebuilding the index needs little memory. These
     * checkpoints are dated 1970: a replay that is interrupted starts from the beginning again.
     */
    void replayed(StateLog.Shard<V> shard, Partition partition) {
        Snapshot picture;
        shard.lock.lock();
        try {
            ShardTracker shelf = shelf(shard);
            if (++shelf.replayed % REPLAYED_PER_WRITE != 0
                    || partition.highWatermark() < shard.end) {
                return;
            }
            shelf.writing = true;
            picture = new Snapshot(shard, partition, shard.end, 0);
        } finally {
            shard.lock.unlock();
        }
        writeOnceDurable(picture);
    }

    private void writeOnceDurable(Snapshot picture) {
        boolean gone = stale(picture);
        if (!gone && picture.partition.highWatermark() < picture.at.offset()) {
            services.scheduler().schedule(() -> writeOnceDurable(picture), WAIT_NANOS);
            return;
        }
        boolean written = false;
        try {
            if (!gone) {
                picture.changes.write(picture.at);
                written = true;
            }
        } catch (IOException | IllegalStateException e) {
            failed(e);
        }
        finish(picture, written);
    }

    private boolean stale(Snapshot picture) {
        picture.shard.lock.lock();
        try {
            return closed
                    || picture.shard.epoch != picture.shardEpoch
                    || shelf(picture.shard).writes != picture.writes;
        } finally {
            picture.shard.lock.unlock();
        }
    }

    private void finish(Snapshot picture, boolean written) {
        StateLog.Shard<V> shard = picture.shard;
        shard.lock.lock();
        try {
            ShardTracker shelf = shelf(shard);
            shelf.writing = false;
            shelf.deleting.clear();
            if (shelf.writes != picture.writes) {
                return; // the shard was reloaded from the index in the meantime
            }
            Map<String, StateIndex.Row> rows = written ? picture.after : picture.before;
            rows.forEach((key, row) -> noted(shard, shelf, key, row, written));
            if (written) {
                shelf.writes++;
                evict(shard, List.copyOf(picture.after.keySet()));
                evict(shard, List.copyOf(shelf.woken));
            }
        } finally {
            shard.lock.unlock();
        }
    }

    private void noted(
            StateLog.Shard<V> shard,
            ShardTracker shelf,
            String key,
            StateIndex.Row row,
            boolean written) {
        if (!written) {
            shelf.dirty.put(key, row); // restore the old row, because the snapshot was not written
            return;
        }
        if (shelf.dirty.containsKey(key)) {
            shelf.dirty.put(key, row);
        }
        V state = shard.states.get(key);
        if (state != null) {
            folded(state).row = row;
        }
    }

    private void evict(StateLog.Shard<V> shard, List<String> keys) {
        ShardTracker shelf = shelf(shard);
        for (String key : keys) {
            V state = shard.states.get(key);
            boolean used =
                    shelf.pinned.containsKey(key)
                            || shelf.dirty.containsKey(key)
                            || shard.unfolded.contains(key)
                            || state != null && codec.mustStayInMemory(state);
            if (!used) {
                shard.states.remove(key);
                shelf.woken.remove(key);
            } else if (state != null) {
                shelf.woken.add(key); // checked again at the next flush
            }
        }
        shelf.writes++; // makes concurrent index reads retry
    }

    /** Closes the index. Nothing is written afterwards. */
    void close() {
        closed = true;
        try {
            index.close();
        } catch (IOException e) {
            LOG.warn("Failed to close the session index", e);
        }
    }
}
