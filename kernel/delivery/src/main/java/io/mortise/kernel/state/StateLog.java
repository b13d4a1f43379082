// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.routing.Murmur2;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Partition.AppendResult;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * A durable key-value store for small, authoritative state. An internal topic with one partition
 * for each shard stores the events, always with DISK durability. The resulting states are kept in
 * memory and rebuilt by replay at startup. The topic is compacted by key: a record is either a
 * snapshot of a whole state, or a change in its own slot ({@link IncrementalState}) that the next
 * snapshot supersedes. Thread-safe.
 *
 * @param <V> the state under one key, guarded by its shard's lock
 */
public final class StateLog<V> {

    /** Limits the work that is started at once when many deadlines coincide. */
    private static final int MAX_DUE_PER_SHARD = 4096;

    private final String name;
    private final StateCodec<V> codec;
    private final DeliveryServices services;
    private final @Nullable OffloadedStates<V> sleeping;
    private final StateAppends<V> appends;
    private final StateReplay<V> replay;
    private final StateLogCleaner<V> tidying;
    private final List<Shard<V>> shards = new ArrayList<>();
    private volatile @Nullable Topic topic;

    /** One shard: a lock and the states that it guards. */
    public static final class Shard<V> {
        /** The zero-based shard number. */
        public final int index;

        /** Guards the states. */
        public final ReentrantLock lock = new ReentrantLock();

        /** The states that are objects in memory, by key. */
        final Map<String, V> states = new HashMap<>();

        /** The unused states, if there is no index for them. */
        final PackedStates packed = new PackedStates();

        /** The sums over the shard's states, including those offloaded to the index. */
        final long[] tallies = new long[StateCodec.TALLIES];

        /** The keys for which a snapshot is due. */
        final Set<String> unfolded = new LinkedHashSet<>();

        /** Keys whose states may be deleted after a while. */
        final ArrayDeque<String> fading = new ArrayDeque<>();

        /** The log end offset at the last change of the states. */
        long end;

        /**
         * The leader epoch under which the states were loaded, or -1 while they are being loaded.
         */
        int epoch = -1;

        /** The leader epoch of the last record that a replay has read. */
        int readEpoch = -1;

        /** The losses so far if a {@link StateFollower} has loaded the states up to the end. */
        @Nullable ReplayLosses followed;

        /** The size of {@link #fading} after a follower has last pruned it. */
        int prunedFading;

        Shard(int index) {
            this.index = index;
        }
    }

    /**
     * Creates a state log that keeps all states in memory.
     *
     * @param name the name of the internal topic
     */
    public StateLog(
            String name, StateCodec<V> codec, DeliveryServices services, StateCounters counters) {
        this(name, codec, services, counters, null);
    }

    /**
     * Creates a state log.
     *
     * @param index stores unused states, or null to keep them in memory
     */
    public StateLog(
            String name,
            StateCodec<V> codec,
            DeliveryServices services,
            StateCounters counters,
            @Nullable StateIndex index) {
        this.name = name;
        this.codec = codec;
        this.services = services;
        this.sleeping = index == null ? null : new OffloadedStates<>(index, codec, services);
        var states = new ShardStates<>(codec, sleeping);
        this.appends = new StateAppends<>(this, codec, states, this::failed);
        this.replay = new StateReplay<>(this, codec, counters, sleeping, states, appends);
        this.tidying = new StateLogCleaner<>(codec, states, appends);
        for (int i = 0; i < StateRecords.SHARDS; i++) {
            shards.add(new Shard<>(i));
        }
    }

    /** Returns the state key for a tenant's {@code id}. */
    public static String key(TenantId tenant, String id) {
        return tenant.name() + "/" + id;
    }

    /** Returns the id within a state key, without the tenant. */
    public static String id(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    /** Returns the broker services that this log uses. */
    public DeliveryServices services() {
        return services;
    }

    /** Returns the name of the internal topic. */
    String name() {
        return name;
    }

    StateReplay<V> replay() {
        return replay;
    }

    /** Returns the shard of a key. */
    public Shard<V> shard(String key) {
        return shards.get(shardIndex(key));
    }

    public static int shardIndex(String key) {
        byte[] bytes = key.getBytes(UTF_8);
        return Murmur2.partition(bytes, 0, bytes.length, StateRecords.SHARDS);
    }

    /** Returns the writer that appends events on the event loop of {@code turn}. */
    public StateWriter<V> writer(LoopTurn turn) {
        return turn.attachment(this, () -> new StateWriter<>(this, turn));
    }

    /** Returns all shards in index order. */
    public List<Shard<V>> shards() {
        return shards;
    }

    /** Returns true if this node leads the shard. Otherwise its states are on another node. */
    boolean leads(Shard<V> shard) {
        Topic known = topic;
        return known == null || known.ledHere(shard.index);
    }

    /** Returns true if this node leads the shard of a key. */
    public boolean leads(String key) {
        return leads(shard(key));
    }

    /** Returns the partition of a shard, or null unless this node leads it and it is open. */
    @Nullable Partition partition(Shard<V> shard) {
        Topic known = topic;
        return known == null ? null : known.partition(shard.index);
    }

    /**
     * Finds or creates the topic and replays it, or the part that a stopped {@link StateFollower}
     * has not read. The stage completes when all states are loaded.
     */
    public CompletionStage<Void> open() {
        Topic found = services.topics().find(TenantId.DEFAULT, name);
        CompletionStage<Topic> ready =
                found != null
                        ? CompletableFuture.completedFuture(found)
                        : services.topics().create(spec());
        return ready.thenCompose(
                created -> {
                    topic = created;
                    return replay.loadAll();
                });
    }

    private TopicSpec spec() {
        return new TopicSpec(
                TenantId.DEFAULT,
                name,
                StateRecords.SHARDS,
                Map.of(
                        "durability",
                        "DISK",
                        "cleanup.policy",
                        "compact",
                        "segment.bytes",
                        "16777216",
                        "max.message.bytes",
                        "104857600"),
                true);
    }

    private void failed(Shard<V> shard) {
        replay.reload(shard);
    }

    /** Sets the callbacks that run before and after a shard is reloaded. */
    public void onReload(Consumer<Shard<V>> before, Consumer<Shard<V>> after) {
        replay.onReload(before, after);
    }

    /** Returns true if the event is a snapshot or a deletion. */
    boolean whole(ShardWriter.Event event) {
        return event.bytes() == null || codec.isSnapshot(Unpooled.wrappedBuffer(event.bytes()));
    }

    /**
     * Appends events and applies them.
     *
     * @param callback called when the events are durable; may be null
     */
    AppendResult append(
            Shard<V> shard,
            List<ShardWriter.Event> events,
            Executor executor,
            @Nullable AppendCallback callback) {
        shard.lock.lock();
        try {
            AppendResult result = appends.append(shard, events, executor, callback);
            if (result.refusal() == null) {
                tidying.fold(shard);
            }
            return result;
        } finally {
            shard.lock.unlock();
        }
    }

    /**
     * Atomically computes an event from the state of a key and appends it. Only for logs that keep
     * all states in memory.
     *
     * @param next called under the shard's lock with the state, or null if there is none; returns
     *     the event, or null to delete the key. Its exceptions propagate to the caller.
     * @param callback called on {@code executor} when the event is durable
     * @return null if the event was appended, otherwise the refusal
     */
    public @Nullable Refusal change(
            String key,
            Function<@Nullable V, @Nullable ByteBuf> next,
            Executor executor,
            AppendCallback callback) {
        Shard<V> shard = shard(key);
        shard.lock.lock();
        try {
            if (shard.epoch == -1 && leads(shard)) {
                return beingRead(shard);
            }
            ByteBuf event = next.apply(find(shard, key));
            byte[] bytes = event == null ? null : ByteBufUtil.getBytes(event);
            var events = List.of(new ShardWriter.Event(key, bytes, null));
            Refusal refusal = append(shard, events, executor, callback).refusal();
            boolean fenced = refusal != null && refusal.reason() == Reason.FENCED_EPOCH;
            return fenced ? beingRead(shard) : refusal;
        } finally {
            shard.lock.unlock();
        }
    }

    private Refusal beingRead(Shard<V> shard) {
        return new Refusal(
                Reason.NOT_READY,
                "shard " + shard.index + " of " + name + " is being loaded; retry later");
    }

    /** Runs {@code task} once when an append that was refused as BUSY can be retried. */
    public void onCapacity(String key, Executor executor, Runnable task) {
        onCapacity(shard(key), executor, task);
    }

    void onCapacity(Shard<V> shard, Executor executor, Runnable task) {
        Partition partition = partition(shard);
        if (partition == null) {
            executor.execute(task);
        } else {
            partition.onCapacity(executor, task);
        }
    }

    /**
     * Writes the snapshots that are due, and deletes obsolete states. A later call retries refused
     * appends.
     */
    public void tidy() {
        long now = services.clock().wallMillis();
        for (Shard<V> shard : shards) {
            while (tidy(shard, now)) {
                Thread.yield(); // lets event loops take the shard's lock between batches
            }
        }
    }

    private boolean tidy(Shard<V> shard, long now) {
        shard.lock.lock();
        try {
            if (shard.epoch == -1) {
                return false;
            }
            tidying.fold(shard);
            return tidying.deleteFaded(shard, now);
        } finally {
            shard.lock.unlock();
        }
    }

    /** Reads the snapshot that {@link StateCodec#located} reported at an offset. */
    public void read(String key, long offset, StateRead.Callback callback) {
        Shard<V> shard = shard(key);
        Partition partition = partition(shard);
        if (partition == null || !readable(shard)) {
            callback.completed(null, beingRead(shard));
        } else {
            new StateRead(partition, services, key, offset, callback).start();
        }
    }

    /** Returns true if the shard of a key is completely loaded. */
    public boolean readable(String key) {
        return readable(shard(key));
    }

    /** Returns true if all shards that this node leads are completely loaded. */
    public boolean readable() {
        return shards.stream().filter(this::leads).allMatch(this::readable);
    }

    private boolean readable(Shard<V> shard) {
        shard.lock.lock();
        try {
            return shard.epoch != -1;
        } finally {
            shard.lock.unlock();
        }
    }

    /** Returns true if unused states are offloaded to an index. */
    public boolean offloadsStates() {
        return sleeping != null;
    }

    /**
     * Applies {@code look} under the shard's lock to the state of a key, or to null if there is
     * none. May block if states are offloaded.
     */
    public <T extends @Nullable Object> T with(String key, Function<@Nullable V, T> look) {
        return sleeping == null ? withPinned(key, look) : sleeping.with(shard(key), key, look);
    }

    /** As {@link #with}, for a state that the caller has {@linkplain #pin pinned}. Never blocks. */
    public <T extends @Nullable Object> T withPinned(String key, Function<@Nullable V, T> look) {
        Shard<V> shard = shard(key);
        shard.lock.lock();
        try {
            return look.apply(find(shard, key));
        } finally {
            shard.lock.unlock();
        }
    }

    private @Nullable V find(Shard<V> shard, String key) {
        V state = shard.states.get(key);
        ByteBuf packed = state == null ? shard.packed.get(key) : null;
        return packed == null ? state : codec.decode(key, packed);
    }

    /**
     * Keeps a state in memory until the same holder calls {@link #unpin}. May block if states are
     * offloaded.
     */
    public void pin(String key, Object holder) {
        if (sleeping != null) {
            sleeping.pin(shard(key), key, holder);
        }
    }

    /** Returns true if the holder's pin is still valid. Reloading the shard drops all pins. */
    public boolean pinned(String key, Object holder) {
        return sleeping == null || sleeping.pinned(shard(key), key, holder);
    }

    /** Releases a pin made by {@link #pin}. */
    public void unpin(String key, Object holder) {
        if (sleeping != null) {
            sleeping.unpin(shard(key), key, holder);
        }
    }

    /** Writes changed states to the index and evicts unused ones. May block. */
    public void flush() {
        if (sleeping != null) {
            for (Shard<V> shard : shards) {
                sleeping.flush(shard, partition(shard));
            }
        }
    }

    /**
     * Visits the keys of all states, including offloaded ones. A key may be visited twice. May
     * block.
     */
    public void eachKey(Consumer<String> visitor) {
        for (Shard<V> shard : shards) {
            List<String> awake = new ArrayList<>();
            scan(shard, (key, _) -> awake.add(key), (key, _) -> visitor.accept(key));
            awake.forEach(visitor);
        }
    }

    /**
     * Visits all states, including packed and offloaded ones. A state may be visited twice. The
     * visitor may be called under a shard's lock, so it must be fast. May block.
     *
     * @return false if states may have been missed because their shard was being reloaded
     */
    public boolean eachState(BiConsumer<String, V> visitor) {
        boolean complete = true;
        for (Shard<V> shard : shards) {
            complete &=
                    scan(
                            shard,
                            visitor,
                            (key, whole) -> visitor.accept(key, codec.decode(key, whole)));
        }
        return complete;
    }

    /**
     * Visits once the key of each state that meets both conditions. Offloaded states are not loaded
     * into memory. The conditions must be fast, but the visitor may block. May block.
     *
     * @return false if states may have been missed because their shard was being reloaded
     */
    public boolean eachKeyWhere(
            Predicate<String> ofKey, Predicate<V> ofState, Consumer<String> visitor) {
        boolean complete = true;
        for (Shard<V> shard : shards) {
            Set<String> inMemory = new HashSet<>(); // Their rows in the index may be outdated.
            List<String> matching = new ArrayList<>();
            complete &=
                    scan(
                            shard,
                            (key, state) -> {
                                inMemory.add(key);
                                if (ofKey.test(key) && ofState.test(state)) {
                                    matching.add(key);
                                }
                            },
                            (key, whole) -> {
                                if (ofKey.test(key)
                                        && !inMemory.contains(key)
                                        && ofState.test(codec.decode(key, whole))
                                        && (sleeping == null || sleeping.exists(shard, key))) {
                                    visitor.accept(key);
                                }
                            });
            matching.forEach(visitor);
        }
        return complete;
    }

    /**
     * Visits each state once without decoding it: as an object, or by its serialized size if it is
     * packed or offloaded. The visitors may be called under a shard's lock. May block.
     */
    public void eachUndecoded(BiConsumer<String, V> objects, ObjIntConsumer<String> serialized) {
        for (Shard<V> shard : shards) {
            Set<String> inMemory = new HashSet<>(); // Their rows in the index may be outdated.
            scan(
                    shard,
                    (key, state) -> {
                        if (sleeping != null) {
                            inMemory.add(key);
                        }
                        objects.accept(key, state);
                    },
                    (key, whole) -> {
                        if (sleeping == null
                                || (!inMemory.contains(key) && sleeping.exists(shard, key))) {
                            serialized.accept(key, whole.readableBytes());
                        }
                    });
        }
    }

    private boolean scan(
            Shard<V> shard, BiConsumer<String, V> objects, BiConsumer<String, ByteBuf> serialized) {
        boolean complete;
        List<byte[]> packed;
        shard.lock.lock();
        try {
            complete = shard.epoch != -1;
            shard.states.forEach(objects);
            packed = shard.packed.entries();
        } finally {
            shard.lock.unlock();
        }
        packed.forEach(
                entry -> serialized.accept(PackedStates.key(entry), PackedStates.state(entry)));
        if (sleeping != null) {
            sleeping.each(shard, serialized);
        }
        return complete && readable(shard);
    }

    /**
     * Visits states with a deadline before a time. If there are many, the latest ones are left for
     * a later call. May block.
     */
    public void due(long beforeMillis, StateIndex.DeadlineVisitor visitor) {
        if (sleeping != null) {
            sleeping.due(beforeMillis, MAX_DUE_PER_SHARD, visitor);
            return;
        }
        for (Shard<V> shard : shards) {
            shard.lock.lock();
            try {
                shard.packed.due(beforeMillis, MAX_DUE_PER_SHARD, visitor);
                shard.states.forEach(
                        (key, state) -> {
                            long deadline = codec.deadlineMillis(state);
                            if (deadline < beforeMillis) {
                                visitor.deadline(key, deadline);
                            }
                        });
            } finally {
                shard.lock.unlock();
            }
        }
    }

    /** Closes the index, if there is one. States can no longer be offloaded or loaded from it. */
    public void close() {
        if (sleeping != null) {
            sleeping.close();
        }
    }

    /**
     * Returns one of the sums of {@link StateCodec#tally} over all states, including offloaded
     * ones.
     */
    public long tally(int which) {
        long sum = 0;
        for (Shard<V> shard : shards) {
            shard.lock.lock();
            try {
                sum += shard.tallies[which];
            } finally {
                shard.lock.unlock();
            }
        }
        return sum;
    }

    /** Returns the number of states in memory, including packed ones. */
    public int inMemory() {
        int count = 0;
        for (Shard<V> shard : shards) {
            shard.lock.lock();
            try {
                count += shard.states.size() + shard.packed.size();
            } finally {
                shard.lock.unlock();
            }
        }
        return count;
    }

    /** Visits the states of a shard that are neither packed nor in the index, under its lock. */
    public void each(Shard<V> shard, BiConsumer<String, V> visitor) {
        shard.lock.lock();
        try {
            shard.states.forEach(visitor);
        } finally {
            shard.lock.unlock();
        }
    }
}
