// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.state.StateCodec;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Stores retained messages as copies in a dedicated internal log, with an index in memory. Of two
 * messages for one address, the later one in the topic's log wins, regardless of which event loop
 * is faster. The index never lags behind the topic logs: a search finds every message appended
 * before it. Thread-safe.
 */
final class RetainedStore implements RetainedSink {
    private static final long TOMBSTONE_MILLIS = 60_000;

    /** Leaves room in the log for publishers when many messages expire together. */
    private static final int MAX_REMOVALS_PER_RUN = 20_000;

    private final StateLog<RetainedMessage> log;
    private final RetainedCache cache;
    private final SysTopics sys;
    private final TenantState tenants;
    private final RetainedIndex index = new RetainedIndex();

    /** The stored messages that have an expiry, earliest first. */
    private final Set<RetainedMessage> expiring =
            new ConcurrentSkipListSet<>(
                    Comparator.comparingLong(RetainedMessage::expiresAtMillis)
                            .thenComparing(it -> it.key));

    /**
     * The partitions that retained messages came from. Messages of one partition share one key
     * object.
     */
    private final Map<PartitionKey, Source> sources = new ConcurrentHashMap<>();

    private record Source(PartitionKey key, int messages) {}

    /** The last {@link RetainedMessage#sequence}. */
    private long sequence;

    private volatile boolean serving;

    /** Guards the index and the sequence. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** Threads that append retained messages hold the read lock; see {@link #placing()}. */
    private final ReentrantReadWriteLock placing = new ReentrantReadWriteLock();

    RetainedStore(
            DeliveryServices services, StateCounters counters, SysTopics sys, TenantState tenants) {
        this.tenants = tenants;
        this.sys = sys;
        this.log = new StateLog<>("__mortise_retained", new Codec(), services, counters);
        this.cache = new RetainedCache(log);
    }

    StateLog<?> log() {
        return log;
    }

    /** Called after the recovery. From then on, messages stay visible during a shard's reload. */
    void serve() {
        serving = true;
    }

    @Override
    public Lock placing() {
        return placing.readLock();
    }

    @Override
    public @Nullable Refusal admit(
            TenantId tenant, Address address, Message message, boolean exempt) {
        String what = "a retained message at a new address";
        Refusal noMemory = log.services().memory().admit(what);
        if (noMemory == null && !exempt) {
            noMemory = tenants.checkHeapShare(tenant, what);
        }
        boolean limited = !exempt && message.payload().isReadable();
        Refusal tooMany = limited ? tenants.checkRetainedMessages(tenant) : null;
        Refusal tooLarge = limited ? tenants.checkRetainedBytes(tenant) : null;
        if (noMemory == null && tooMany == null && tooLarge == null) {
            return null;
        }
        RetainedMessage current = at(tenant, address.toString());
        if (current == null && noMemory != null) {
            return noMemory;
        } else if (current == null || current.cleared()) {
            return tooMany == null ? tooLarge : tooMany;
        }
        return tooLarge != null
                        && SingleMessage.encode(message, 0).readableBytes() > current.sizeBytes()
                ? tooLarge
                : null;
    }

    @Override
    public @Nullable Refusal retainBridgeState(TenantId tenant, Message message) {
        return sys.retainBridgeState(tenant, message);
    }

    void removeBridgeStates(TenantId tenant) {
        sys.removeBridgeStates(tenant);
    }

    @Override
    public Copy placed(
            Message message,
            Topic topic,
            int partition,
            int epoch,
            long offset,
            long timestampMillis) {
        RetainedMessage retained =
                RetainedMessage.of(
                        StateLog.key(topic.tenant(), message.address().toString()),
                        shared(new PartitionKey(topic.id(), partition)),
                        epoch,
                        offset,
                        timestampMillis,
                        message.payload().isReadable()
                                ? SingleMessage.encode(message, timestampMillis)
                                : null);
        byte[] bytes = retained.bytes;
        RetainedMessage shown;
        lock.writeLock().lock();
        try {
            retained.sequence = ++sequence;
            shown = index.put(retained);
        } finally {
            lock.writeLock().unlock();
        }
        return (turn, callback) -> store(turn, shown, bytes, callback);
    }

    private PartitionKey shared(PartitionKey partition) {
        Source source = sources.get(partition);
        return source == null ? partition : source.key();
    }

    /**
     * Writes the copy of a message. Its bytes may be evicted from memory once the copy is durable.
     */
    private void store(
            LoopTurn turn,
            RetainedMessage retained,
            byte @Nullable [] bytes,
            @Nullable PublishCallback callback) {
        log.writer(turn)
                .append(
                        retained.key,
                        retained.encode(bytes),
                        refusal -> {
                            if (refusal == null && bytes != null && retained.storedAt >= 0) {
                                cache.add(retained, bytes);
                            }
                            if (callback != null) {
                                callback.completed(refusal);
                            }
                        });
    }

    /** Clears a message unless it was replaced. Subscribers are not notified. */
    void delete(LoopTurn turn, RetainedMessage message, PublishCallback callback) {
        store(turn, message.clearing(log.services().clock().wallMillis()), null, callback);
    }

    /**
     * Replaces expired messages by tombstones, which keep an older message that arrives late from
     * becoming the retained one. A later call repeats a removal that was refused or lost.
     */
    void removeExpired() {
        long now = log.services().clock().wallMillis();
        var refusingShards = new BitSet();
        int removed = 0;
        for (RetainedMessage message : expiring) {
            if (message.expiresAtMillis() > now || removed == MAX_REMOVALS_PER_RUN) {
                return;
            }
            int shard = StateLog.shardIndex(message.key);
            if (!refusingShards.get(shard) && removeIfCurrent(message, now)) {
                removed++;
            } else {
                refusingShards.set(shard);
            }
        }
    }

    /**
     * Checks and appends under the shard's lock. Messages of different partitions have no order, so
     * a tombstone that waited in a writer could clear a newer message.
     *
     * @return false if the log has refused the tombstone
     */
    private boolean removeIfCurrent(RetainedMessage message, long nowMillis) {
        ByteBuf tombstone = message.clearing(nowMillis).encode(null);
        return log.with(
                message.key,
                current ->
                        current == null
                                || !current.sameAs(message)
                                || log.change(message.key, _ -> tombstone, Runnable::run, _ -> {})
                                        == null);
    }

    private void trackExpiry(@Nullable RetainedMessage before, @Nullable RetainedMessage now) {
        if (before != null && before.expires()) {
            expiring.remove(before);
        }
        if (now != null && now.expires()) {
            expiring.add(now);
        }
    }

    /** Returns the number of addresses that have a retained message. */
    long count() {
        return log.tally(0);
    }

    /** Returns the partitions that retained messages came from. */
    Set<PartitionKey> partitions() {
        return Set.copyOf(sources.keySet());
    }

    /** Adds the offset of each partition's oldest retained message to the map. */
    void oldest(Map<PartitionKey, Long> offsets) {
        for (StateLog.Shard<RetainedMessage> shard : log.shards()) {
            log.each(
                    shard,
                    (key, each) -> {
                        if (!each.cleared()) {
                            offsets.merge(each.partition(), each.offset(), Math::min);
                        }
                    });
        }
    }

    /**
     * Clears an address's retained message if it precedes the given offset in the same partition.
     */
    void clear(LoopTurn turn, Partition in, String address, int epoch, long offset) {
        String key = StateLog.key(in.topic().tenant(), address);
        long now = log.services().clock().wallMillis();
        RetainedMessage cleared =
                RetainedMessage.of(key, PartitionKey.of(in), epoch, offset, now, null);
        boolean older =
                log.with(
                        key,
                        found -> found != null && !found.cleared() && found.olderThan(cleared));
        if (older) {
            store(turn, cleared, null, null);
        }
    }

    private void count(@Nullable RetainedMessage before, @Nullable RetainedMessage now) {
        if (now != null && !now.cleared()) {
            count(now.partition(), 1);
        }
        if (before != null && !before.cleared()) {
            count(before.partition(), -1);
        }
    }

    private void count(PartitionKey partition, int change) {
        sources.compute(
                partition,
                (key, source) -> {
                    if (source == null) {
                        return new Source(key, change);
                    }
                    int messages = source.messages() + change;
                    return messages == 0 ? null : new Source(source.key(), messages);
                });
    }

    RetainedIndex.Page matching(TenantId tenant, AddressFilter filter, @Nullable String from) {
        return search(tenant, filter, from);
    }

    /** Like {@link #matching}, but {@code #} also matches the addresses that start with $. */
    RetainedIndex.Page administered(TenantId tenant, AddressFilter filter, @Nullable String from) {
        return search(tenant, filter.text().equals("#") ? null : filter, from);
    }

    /** Returns one page of the messages that match a filter, or of all messages if it is null. */
    private RetainedIndex.Page search(
            TenantId tenant, @Nullable AddressFilter filter, @Nullable String from) {
        if (from == null) {
            awaitPlacing();
        }
        lock.readLock().lock();
        try {
            return filter == null
                    ? index.all(tenant, from, sequence)
                    : index.match(tenant, filter, from, sequence);
        } finally {
            lock.readLock().unlock();
        }
    }

    void load(List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback) {
        cache.load(messages, turn, callback);
    }

    /**
     * Waits until every retained message that already has an offset in its topic is in the index.
     */
    private void awaitPlacing() {
        if (placing.getReadLockCount() > 0) {
            placing.writeLock().lock();
            try {
                return; // No thread is between appending and indexing now.
            } finally {
                placing.writeLock().unlock();
            }
        }
    }

    @Nullable RetainedMessage at(TenantId tenant, String address) {
        lock.readLock().lock();
        try {
            return index.get(StateLog.key(tenant, address));
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Adds an entry to the index, unless its address has a newer one.
     *
     * @param replaced the stored entry that it replaces, or null
     */
    private RetainedMessage index(RetainedMessage retained, @Nullable RetainedMessage replaced) {
        lock.writeLock().lock();
        try {
            if (replaced != null && retained.isClearingOf(replaced)) {
                RetainedMessage known = index.get(retained.key);
                if (known != null && !known.sameAs(replaced)) {
                    return retained; // The index has a newer message, whose copy is not stored yet.
                }
            }
            return index.put(retained);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Removes an entry from the index, unless its address has a newer one. */
    private void forget(String key, RetainedMessage entry) {
        lock.writeLock().lock();
        try {
            RetainedMessage known = index.get(key);
            if (known != null && (known.sameAs(entry) || known.olderThan(entry))) {
                index.remove(key);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private final class Codec implements StateCodec<RetainedMessage> {
        @Override
        public @Nullable RetainedMessage apply(
                String key, @Nullable RetainedMessage current, @Nullable ByteBuf event) {
            RetainedMessage shown = null;
            if (event != null) {
                shown = index(read(key, event), current);
                shown.readExpiry(event);
            } else if (current != null && (current.cleared() || !serving)) {
                forget(key, current);
            }
            count(current, shown);
            trackExpiry(current, shown);
            tenants.retainedChanged(key, current, shown);
            return shown;
        }

        private RetainedMessage read(String key, ByteBuf event) {
            return RetainedMessage.read(key, event, RetainedStore.this::shared);
        }

        /**
         * Rejects older and duplicate events, so that the log ends with the newest message
         * regardless of which event loop was faster.
         */
        @Override
        public boolean outdated(RetainedMessage current, ByteBuf event) {
            RetainedMessage next = read(current.key, event);
            return next.olderThan(current) || next.sameAs(current);
        }

        @Override
        public void located(RetainedMessage state, long offset) {
            state.storedAt = offset;
        }

        @Override
        public void tally(RetainedMessage state, int sign, long[] sums) {
            sums[0] += state.cleared() ? 0 : sign;
        }

        @Override
        public boolean canExpire(RetainedMessage state) {
            return state.cleared();
        }

        @Override
        public boolean obsolete(RetainedMessage state, long nowMillis) {
            return state.cleared() && nowMillis - state.atMillis() > TOMBSTONE_MILLIS;
        }

        @Override
        public boolean isSnapshot(ByteBuf event) {
            return true;
        }

        @Override
        public String afterDamage() {
            return "Subscribers of these addresses may receive an older retained message, or none,"
                    + " until a new one is published";
        }

        @Override
        public boolean encode(String key, RetainedMessage state, ByteBuf out) {
            return false; // Every event is a full state, so no snapshot is needed.
        }
    }
}
