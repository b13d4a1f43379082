// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.LoopTurn;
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

/**
 * Small authoritative state under keys: an internal topic with one partition per shard holds its
 * events, always on DISK, and memory holds what they add up to. Replay at start. The topic is
 * compacted by key: a record is a whole state, which says all, or a change in a slot of its own
 * ({@link FoldedState}), which the next whole state makes void. Any thread.
 *
 * @param <V> the state under one key, guarded by its shard's lock
 */
public final class StateLog<V> {
    /** How many shards there are; never changes. */
    public static final int SHARDS = 16;

    /** How many sums a codec may keep over its states. */
    public static final int TALLIES = 3;

    /** Bounds the work that is started at once when many deadlines fall together. */
    private static final int MAX_DUE_PER_SHARD = 4096;

    private final String name;
    private final StateCodec<V> codec;
    private final DeliveryServices services;
    private final @Nullable OffloadedStates<V> sleeping;
    private final StateAppends<V> appends;
    private final StateReplay<V> replay;
    private final StateTidying<V> tidying;
    private final List<Shard<V>> shards = new ArrayList<>();
    private volatile @Nullable Topic topic;

    /** One shard: its lock, and under it the state. */
    public static final class Shard<V> {
        /** From 0. */
        public final int index;

        /** Guards the states. */
        public final ReentrantLock lock = new ReentrantLock();

        /** The states that are objects in memory, by key. */
        final Map<String, V> states = new HashMap<>();

        /** The unused states, if there is no index for them. */
        final PackedStates packed = new PackedStates();

        /** Sums over its states, sleeping ones too. */
        final long[] tallies = new long[TALLIES];

        /** Keys whose changes are to be written whole. */
        final Set<String> unfolded = new LinkedHashSet<>();

        /** Keys whose states may be deleted after a while. */
        final ArrayDeque<String> fading = new ArrayDeque<>();

        /** Where the log ended when the states changed last. */
        long end;

        /** Epoch that the states were read under, or -1 while they are being read. */
        int epoch = -1;

        Shard(int index) {
            this.index = index;
        }
    }

    /**
     * @param name of the internal topic
     */
    public StateLog(
            String name, StateCodec<V> codec, DeliveryServices services, StateCounters counters) {
        this(name, codec, services, counters, null);
    }

    /**
     * @param index where states that nobody uses are kept; null: in memory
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
        this.tidying = new StateTidying<>(codec, states, appends);
        for (int i = 0; i < SHARDS; i++) {
            shards.add(new Shard<>(i));
        }
    }

    /** The key of what a tenant names {@code id}. */
    public static String key(TenantId tenant, String id) {
        return tenant.name() + "/" + id;
    }

    /** What the tenant names a key's state. */
    public static String id(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    /** What the broker lends. */
    public DeliveryServices services() {
        return services;
    }

    /** Of the internal topic. */
    String name() {
        return name;
    }

    /** The shard of a key. */
    public Shard<V> shard(String key) {
        byte[] bytes = key.getBytes(UTF_8);
        return shards.get(Murmur2.partition(bytes, 0, bytes.length, SHARDS));
    }

    /** Appends events on the loop of a turn. */
    public StateWriter<V> writer(LoopTurn turn) {
        return turn.attachment(this, () -> new StateWriter<>(this, turn));
    }

    /** All shards, in order. */
    public List<Shard<V>> shards() {
        return shards;
    }

    /** Whether this node leads a shard: otherwise its states are on another one. */
    boolean leads(Shard<V> shard) {
        Topic known = topic;
        return known == null || known.ledHere(shard.index);
    }

    /** The same for the shard of a key. */
    public boolean leads(String key) {
        return leads(shard(key));
    }

    /** The log of a shard that this node leads, while it is open. */
    @Nullable Partition partition(Shard<V> shard) {
        Topic known = topic;
        return known == null ? null : known.partition(shard.index);
    }

    /** Finds or creates the topic and replays it; the stage completes when all state is there. */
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
                SHARDS,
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

    /** Has hooks told when a shard has to be read again, and when it was. */
    public void onReload(Consumer<Shard<V>> before, Consumer<Shard<V>> after) {
        replay.onReload(before, after);
    }

    /** Whether an event says all there is to say. */
    boolean whole(ShardWriter.Event event) {
        return event.bytes() == null || codec.whole(Unpooled.wrappedBuffer(event.bytes()));
    }

    /**
     * Gives events their place, and applies them.
     *
     * @param callback told when they are durable; null: nobody waits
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
     * Appends the event that follows from a state, with no other one in between. For states that
     * are all in memory.
     *
     * @param next shown the state, null if there is none, under its shard's lock; answers the
     *     event, null to delete, or throws what its caller is to get
     * @param callback told when it is durable, on {@code executor}
     * @return null if it has its place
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
                Reason.NOT_READY, "shard " + shard.index + " of " + name + " is being read");
    }

    /** Runs {@code task} once when what was refused as BUSY is worth another try. */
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

    /** Writes whole what is due, and deletes what has faded. What is refused is due later. */
    public void tidy() {
        long now = services.clock().wallMillis();
        for (Shard<V> shard : shards) {
            while (tidy(shard, now)) {
                Thread.yield(); // the shard's lock is free for the event loops between two batches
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

    /** Reads the whole state that {@link StateCodec#located} reported at an offset. */
    public void read(String key, long offset, StateRead.Callback callback) {
        Shard<V> shard = shard(key);
        Partition partition = partition(shard);
        if (partition == null || !readable(shard)) {
            callback.completed(null, beingRead(shard));
        } else {
            new StateRead(partition, services, key, offset, callback).start();
        }
    }

    /** Whether the states under a key are all there. */
    public boolean readable(String key) {
        return readable(shard(key));
    }

    /** Whether all states of this node are there. */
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

    /** Whether states that nobody uses are not in memory. */
    public boolean sleeps() {
        return sleeping != null;
    }

    /** Shows a state, or null, under its shard's lock. May block where states sleep. */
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

    /** Has a state in memory until {@link #unpin} by the same holder. May block likewise. */
    public void pin(String key, Object holder) {
        if (sleeping != null) {
            sleeping.pin(shard(key), key, holder);
        }
    }

    /** Whether a state is in memory for its holder: not if the shard was read again. */
    public boolean pinned(String key, Object holder) {
        return sleeping == null || sleeping.pinned(shard(key), key, holder);
    }

    /** Ends {@link #pin}. */
    public void unpin(String key, Object holder) {
        if (sleeping != null) {
            sleeping.unpin(shard(key), key, holder);
        }
    }

    /** Writes what was changed, and lets states sleep. May block. */
    public void flush() {
        if (sleeping != null) {
            for (Shard<V> shard : shards) {
                sleeping.flush(shard, partition(shard));
            }
        }
    }

    /** Shows the keys of all states, sleeping ones too; some twice. May block. */
    public void eachKey(Consumer<String> visitor) {
        for (Shard<V> shard : shards) {
            List<String> awake = new ArrayList<>();
            scan(shard, (key, _) -> awake.add(key), (key, _) -> visitor.accept(key));
            awake.forEach(visitor);
        }
    }

    /**
     * Visits all states, packed and indexed ones too; some twice. The visitor may be called under a
     * shard's lock, so it must be quick. May block.
     *
     * @return false if states may have been missed because their shard was being read again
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

    /** Nothing sleeps or wakes any more. */
    public void close() {
        if (sleeping != null) {
            sleeping.close();
        }
    }

    /** One of the sums of {@link StateCodec#tally} over all states, sleeping ones too. */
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

    /** How many states are in memory. */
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
