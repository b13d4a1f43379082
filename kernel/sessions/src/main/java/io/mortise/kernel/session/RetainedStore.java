// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.LoopTurn;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.RetainedSink;
import io.mortise.kernel.delivery.SingleMessage;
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

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The retained messages: copies in an internal log of their own, and an index of them in memory. Of
 * two messages of one address the one further down its topic's log wins, whichever loop is quicker.
 * The index never lags behind the topics' logs: a search finds all that was appended before. Any
 * thread.
 */
final class RetainedStore implements RetainedSink, RetainedMessages {
    private static final long TOMBSTONE_MILLIS = 60_000;

    private final StateLog<RetainedMessage> log;
    private final RetainedCache cache;
    private final RetainedIndex index = new RetainedIndex();

    /** The partitions that messages are from. The messages of a partition share its key. */
    private final Map<PartitionKey, Source> sources = new ConcurrentHashMap<>();

    private record Source(PartitionKey key, int messages) {}

    /** The last {@link RetainedMessage#sequence}. */
    private long sequence;

    /** Guards the index and the sequence. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** Shared by those who append retained messages: see {@link #placing()}. */
    private final ReentrantReadWriteLock placing = new ReentrantReadWriteLock();

    RetainedStore(DeliveryServices services, StateCounters counters) {
        this.log = new StateLog<>("__mortise_retained", new Codec(), services, counters);
        this.cache = new RetainedCache(log);
    }

    StateLog<?> log() {
        return log;
    }

    @Override
    public Lock placing() {
        return placing.readLock();
    }

    @Override
    public @Nullable Refusal admit(TenantId tenant, Address address) {
        Refusal refusal = log.services().memory().admit("a retained message at a new address");
        return refusal == null || at(tenant, address.toString()) != null ? null : refusal;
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

    /** The bytes may leave memory once the copy is durable. */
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

    /** Clears a message unless it was replaced. Subscribers are not told. */
    void delete(LoopTurn turn, RetainedMessage message, PublishCallback callback) {
        store(turn, message.clearing(log.services().clock().wallMillis()), null, callback);
    }

    /** How many addresses retain a message. */
    long count() {
        return log.tally(0);
    }

    /** The partitions that retained messages are from. */
    Set<PartitionKey> partitions() {
        return Set.copyOf(sources.keySet());
    }

    /** Puts, of each partition, the offset of its oldest retained message. */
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

    /** Forgets an address's message if it is of before the given place in the same partition. */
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

    @Override
    public RetainedIndex.Page matching(
            TenantId tenant, AddressFilter filter, @Nullable String from) {
        if (from == null) {
            awaitPlacing();
        }
        lock.readLock().lock();
        try {
            return index.match(tenant, filter, from, sequence);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void load(
            List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback) {
        cache.load(messages, turn, callback);
    }

    /** What has its place in a topic's log by now is in the index then. */
    private void awaitPlacing() {
        if (placing.getReadLockCount() > 0) {
            placing.writeLock().lock();
            try {
                return; // nobody is between the two now
            } finally {
                placing.writeLock().unlock();
            }
        }
    }

    @Override
    public @Nullable RetainedMessage at(TenantId tenant, String address) {
        lock.readLock().lock();
        try {
            return index.get(StateLog.key(tenant, address));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Shows it from now on, unless a later one is there. */
    private RetainedMessage index(RetainedMessage retained) {
        lock.writeLock().lock();
        try {
            return index.put(retained);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Forgets that an address was cleared. */
    private void forget(String key, RetainedMessage cleared) {
        lock.writeLock().lock();
        try {
            RetainedMessage known = index.get(key);
            if (known != null && !cleared.olderThan(known)) {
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
            RetainedMessage next = event == null ? null : read(key, event);

            RetainedMessage shown = next == null ? null : index(next);
            if (next == null && current != null && current.cleared()) {
                forget(key, current); // a message is shown while its shard is read again
            }
            count(current, shown);
            return shown;
        }

        private RetainedMessage read(String key, ByteBuf event) {
            return RetainedMessage.read(key, event, RetainedStore.this::shared);
        }

        /** The log is to end with the message that counts, whichever loop was quicker. */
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
        public boolean fades(RetainedMessage state) {
            return state.cleared();
        }

        @Override
        public boolean obsolete(RetainedMessage state, long nowMillis) {
            return state.cleared() && nowMillis - state.atMillis() > TOMBSTONE_MILLIS;
        }

        @Override
        public boolean whole(ByteBuf event) {
            return true;
        }

        @Override
        public String afterDamage() {
            return "Of these addresses an older retained message, or none, may be shown until the"
                    + " next one is published";
        }

        @Override
        public boolean encode(String key, RetainedMessage state, ByteBuf out) {
            return false; // every event is whole, so there is nothing to fold
        }
    }
}
