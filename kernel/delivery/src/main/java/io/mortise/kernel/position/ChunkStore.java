// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.position;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Numbered texts that belong to a name of {@link Positions}, and together are too large for the one
 * record of its snapshot. They are spread over further names, the buckets. Writes are not atomic:
 * the writer stores chunks first, and then commits their numbers among its positions.
 *
 * <p>All buckets are in the shard of their owner. A backup, which copies one log at a time,
 * therefore has the chunks that its positions refer to, and one lock covers both the owner's epoch
 * and a change of a bucket. Thread-safe; stages complete as those of {@link Positions} do.
 */
public final class ChunkStore implements Chunks {
    /** Part of the stored format. A prime spreads large chunks evenly even if they are periodic. */
    private static final int BUCKETS = 251;

    private final Positions positions;
    private final StateLog<PositionState> log;
    private final String owner;
    private final long epoch;
    private final List<String> buckets;
    private volatile boolean closed;

    ChunkStore(Positions positions, StateLog<PositionState> log, String owner, long epoch) {
        this.positions = positions;
        this.log = log;
        this.owner = owner;
        this.epoch = epoch;
        this.buckets = bucketsOf(owner);
    }

    static List<String> bucketsOf(String owner) {
        int shard = StateLog.shardIndex(owner);
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> owner + "/chunks/" + i)
                .filter(key -> StateLog.shardIndex(key) == shard)
                .limit(BUCKETS)
                .toList();
    }

    @Override
    public @Nullable String read(long number) {
        return log.with(
                bucket(number),
                state -> {
                    requireOwnership();
                    return state == null ? null : state.texts.get(Long.toString(number));
                });
    }

    @Override
    public CompletionStage<Void> write(long number, String chunk) {
        Map<String, String> texts = Map.of(Long.toString(number), chunk);
        return positions.change(
                bucket(number),
                state -> {
                    requireOwnership();
                    return state == null
                            ? PositionEvents.created(texts)
                            : PositionEvents.written(texts);
                });
    }

    @Override
    public CompletionStage<Void> delete(long from, long to) {
        return deleteAll(LongStream.range(from, to).boxed().toList());
    }

    @Override
    public CompletionStage<Void> retain(long from, long to) {
        return deleteAll(
                buckets.stream()
                        .flatMap(bucket -> log.with(bucket, ChunkStore::numbers).stream())
                        .filter(number -> number < from || number >= to)
                        .toList());
    }

    private static List<Long> numbers(@Nullable PositionState state) {
        return state == null
                ? List.of()
                : state.texts.keySet().stream().map(Long::valueOf).toList();
    }

    private CompletionStage<Void> deleteAll(List<Long> numbers) {
        Map<String, Map<String, @Nullable String>> removals = new HashMap<>();
        for (long number : numbers) {
            removals.computeIfAbsent(bucket(number), _ -> new HashMap<>())
                    .put(Long.toString(number), null);
        }
        return CompletableFuture.allOf(
                removals.entrySet().stream()
                        .map(it -> remove(it.getKey(), it.getValue()).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Void> remove(String bucket, Map<String, @Nullable String> removals) {
        return positions.change(
                bucket,
                state -> {
                    requireOwnership();
                    boolean emptied =
                            state == null || removals.keySet().containsAll(state.texts.keySet());
                    return emptied ? null : PositionEvents.written(removals);
                });
    }

    private String bucket(long number) {
        return buckets.get(Math.floorMod(number, BUCKETS));
    }

    /** The caller holds the shard's lock. */
    private void requireOwnership() {
        String name = StateLog.id(owner);
        if (closed || !log.readable(owner)) {
            throw new RefusedException(
                    Reason.NOT_READY, "the state of " + name + " is being loaded; retry later");
        }
        Positions.check(log.with(owner, state -> state), name, epoch);
    }

    @Override
    public void close() {
        closed = true;
    }
}
