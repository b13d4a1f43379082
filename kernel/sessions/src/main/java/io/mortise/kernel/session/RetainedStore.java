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
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The retained messages: copies in an internal log of their own, and in memory a trie per tenant.
 * Of two messages of one address the one further down its topic's log wins, whichever loop is
 * quicker. The trie never lags behind the topics' logs: who looks finds all that was appended
 * before. Any thread.
 */
final class RetainedStore implements RetainedSink, RetainedMessages {
    private static final long TOMBSTONE_MILLIS = 60_000;

    private final StateLog<RetainedMessage> log;
    private final Map<String, RetainedTrie> tries = new HashMap<>();

    /** How many are of each partition. */
    private final Map<PartitionKey, Integer> places = new ConcurrentHashMap<>();

    /** Guards the tries. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /** Shared by those who append retained messages: see {@link #placing()}. */
    private final ReentrantReadWriteLock placing = new ReentrantReadWriteLock();

    RetainedStore(DeliveryServices services, StateCounters counters) {
        this.log = new StateLog<>("__mortise_retained", new Codec(), services, counters);
    }

    StateLog<?> log() {
        return log;
    }

    @Override
    public Lock placing() {
        return placing.readLock();
    }

    @Override
    public Copy placed(
            Message message,
            Topic topic,
            int partition,
            int epoch,
            long offset,
            long timestampMillis) {
        boolean clear = !message.payload().isReadable();
        RetainedMessage retained =
                new RetainedMessage(
                        new PartitionKey(topic.id(), partition),
                        epoch,
                        offset,
                        timestampMillis,
                        clear ? null : SingleMessage.encode(message, timestampMillis));
        String key = StateLog.key(topic.tenant(), message.address().toString());
        index(key, retained);
        return (turn, callback) -> append(turn, key, retained, callback);
    }

    private void append(
            LoopTurn turn,
            String key,
            RetainedMessage retained,
            @Nullable PublishCallback callback) {
        ByteBuf event = Unpooled.buffer();
        retained.write(event);
        log.writer(turn).append(key, event, callback);
    }

    /** How many addresses retain a message. */
    long count() {
        return log.tally(0);
    }

    /** The partitions that retained messages are from. */
    Set<PartitionKey> partitions() {
        return Set.copyOf(places.keySet());
    }

    /** Puts, of each partition, the offset of its oldest retained message. */
    void oldest(Map<PartitionKey, Long> offsets) {
        for (StateLog.Shard<RetainedMessage> shard : log.shards()) {
            log.each(
                    shard,
                    (key, each) -> {
                        if (each.single() != null) {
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
                new RetainedMessage(PartitionKey.of(in), epoch, offset, now, null);
        boolean older =
                log.with(
                        key,
                        found ->
                                found != null
                                        && found.single() != null
                                        && found.olderThan(cleared));
        if (older) {
            append(turn, key, cleared, null);
        }
    }

    private void count(@Nullable RetainedMessage before, @Nullable RetainedMessage now) {
        if (before != null && before.single() != null) {
            places.computeIfPresent(
                    before.partition(), (p, count) -> count == 1 ? null : count - 1);
        }
        if (now != null && now.single() != null) {
            places.merge(now.partition(), 1, Integer::sum);
        }
    }

    @Override
    public List<RetainedMessage> matching(TenantId tenant, AddressFilter filter) {
        awaitPlacing();
        List<RetainedMessage> found = new ArrayList<>();
        lock.readLock().lock();
        try {
            RetainedTrie trie = tries.get(tenant.name());
            if (trie != null) {
                trie.match(filter.segments(), found);
            }
        } finally {
            lock.readLock().unlock();
        }
        return found;
    }

    /** What has its place in a topic's log by now is in the trie then. */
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
            RetainedTrie trie = tries.get(tenant.name());
            return trie == null ? null : trie.get(address);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Shows it from now on, unless a later one is there. */
    private RetainedMessage index(String key, RetainedMessage retained) {
        int slash = key.indexOf('/');
        lock.writeLock().lock();
        try {
            return tries.computeIfAbsent(key.substring(0, slash), t -> new RetainedTrie())
                    .put(key.substring(slash + 1), retained);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Forgets that an address was cleared. */
    private void forget(String key, RetainedMessage cleared) {
        int slash = key.indexOf('/');
        lock.writeLock().lock();
        try {
            RetainedTrie trie = tries.get(key.substring(0, slash));
            String address = key.substring(slash + 1);
            RetainedMessage known = trie == null ? null : trie.get(address);
            if (trie != null && known != null && !cleared.olderThan(known)) {
                trie.remove(address);
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private final class Codec implements StateCodec<RetainedMessage> {
        @Override
        public @Nullable RetainedMessage apply(
                String key, @Nullable RetainedMessage current, @Nullable ByteBuf event) {
            RetainedMessage next = event == null ? null : RetainedMessage.read(event);
            if (current != null && next != null && next.olderThan(current)) {
                return current;
            }
            RetainedMessage shown = next == null ? null : index(key, next);
            if (next == null && current != null && current.single() == null) {
                forget(key, current); // a message is shown while its shard is read again
            }
            count(current, shown);
            return shown;
        }

        /** The log is to end with the message that counts, whichever loop was quicker. */
        @Override
        public ByteBuf instead(@Nullable RetainedMessage current, ByteBuf event) {
            if (current == null || !RetainedMessage.read(event).olderThan(current)) {
                return event;
            }
            ByteBuf again = Unpooled.buffer();
            current.write(again);
            return again;
        }

        @Override
        public void tally(RetainedMessage state, int sign, long[] sums) {
            sums[0] += state.single() == null ? 0 : sign;
        }

        @Override
        public boolean fades(RetainedMessage state) {
            return state.single() == null;
        }

        @Override
        public boolean obsolete(RetainedMessage state, long nowMillis) {
            return state.single() == null && nowMillis - state.atMillis() > TOMBSTONE_MILLIS;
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
            state.write(out);
            return true;
        }
    }
}
