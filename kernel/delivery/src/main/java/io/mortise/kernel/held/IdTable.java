// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * A sorted map from ids to values that needs 12 bytes for each entry. Ids are added in ascending
 * order. The upper bits of a value are its rank. The table finds the entry with the lowest rank
 * without a second index: entries are stored in chunks, and the chunks are ordered by their lowest
 * rank. Not thread-safe.
 */
final class IdTable {
    /** Returned instead of an id that does not exist. */
    static final long NO_ID = -1;

    /** Returned instead of a value that does not exist. Also marks the slot of a removed entry. */
    static final long ABSENT = Long.MAX_VALUE;

    private static final int CHUNK_SLOTS = 512;
    private static final int SLOT_BYTES = Integer.BYTES + Long.BYTES;

    /** The heap overhead of a chunk: the object, its array headers, and its nodes in both trees. */
    private static final int CHUNK_BYTES = 192;

    private static final Comparator<Chunk> BY_RANK =
            (a, b) ->
                    a.lowestRank == b.lowestRank
                            ? Long.compare(a.baseId, b.baseId)
                            : Long.compare(a.lowestRank, b.lowestRank);

    private final int rankShift;
    private final LongConsumer heapChanges;
    private final TreeMap<Long, Chunk> byId = new TreeMap<>();
    private final TreeSet<Chunk> byRank = new TreeSet<>(BY_RANK);

    /** The chunk of the last look-up, which usually serves the next one too. */
    private @Nullable Chunk recent;

    /** Receives entries. */
    @FunctionalInterface
    interface Visitor {
        void visit(long id, long value);
    }

    private static final class Chunk {
        final long baseId;
        int[] offsets = {};
        long[] values = {};
        int used;
        int live;

        /** The first slot with the lowest rank. */
        int lowest;

        long lowestRank = Long.MAX_VALUE;

        Chunk(long baseId) {
            this.baseId = baseId;
        }

        long id(int slot) {
            return baseId + offsets[slot];
        }

        boolean reaches(long id) {
            return id - baseId <= Integer.MAX_VALUE;
        }

        /** Returns the last slot whose id is at most {@code id}, or -1. */
        int floorSlot(long id) {
            int offset = Math.clamp(id - baseId, -1, Integer.MAX_VALUE);
            int slot = Arrays.binarySearch(offsets, 0, used, offset);
            return slot >= 0 ? slot : -slot - 2;
        }
    }

    /**
     * Creates an empty table.
     *
     * @param rankShift the number of lower bits of a value that are not part of its rank
     * @param heapChanges receives the number of bytes by which the table grows or shrinks
     */
    IdTable(int rankShift, LongConsumer heapChanges) {
        this.rankShift = rankShift;
        this.heapChanges = heapChanges;
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    /**
     * Adds an entry.
     *
     * @param id greater than every id that was added before
     * @param value not negative, and of a lower rank than {@link #ABSENT}
     */
    void add(long id, long value) {
        Chunk chunk = byId.isEmpty() ? null : byId.lastEntry().getValue();
        if (chunk == null || chunk.used == CHUNK_SLOTS || !chunk.reaches(id)) {
            chunk = new Chunk(id);
            byId.put(id, chunk);
            heapChanges.accept(CHUNK_BYTES);
        }
        if (chunk.used == chunk.values.length) {
            resize(chunk, Math.clamp(2L * chunk.used, 4, CHUNK_SLOTS));
        }
        int slot = chunk.used++;
        chunk.live++;
        chunk.offsets[slot] = (int) (id - chunk.baseId);
        write(chunk, slot, value);
    }

    /** Returns the value of an id, or {@link #ABSENT}. */
    long get(long id) {
        Chunk chunk = chunkOf(id);
        int slot = chunk == null ? -1 : chunk.floorSlot(id);
        return chunk == null || slot < 0 || chunk.id(slot) != id ? ABSENT : chunk.values[slot];
    }

    /** Replaces the value of an entry that exists. */
    void set(long id, long value) {
        Chunk chunk = existing(id);
        write(chunk, chunk.floorSlot(id), value);
    }

    /** Removes an entry that exists. */
    void remove(long id) {
        Chunk chunk = existing(id);
        if (--chunk.live == 0) {
            discard(chunk);
            return;
        }
        write(chunk, chunk.floorSlot(id), ABSENT);
        if (4 * chunk.live <= 3 * chunk.used) {
            shrink(chunk);
        }
    }

    /** Returns the lowest id among the entries with the lowest rank, or {@link #NO_ID}. */
    long lowestRanked() {
        return byRank.isEmpty() ? NO_ID : byRank.first().id(byRank.first().lowest);
    }

    /** Returns the greatest id that is at most {@code id}, or {@link #NO_ID}. */
    long floor(long id) {
        for (Chunk chunk = chunkOf(id);
                chunk != null;
                chunk = value(byId.lowerEntry(chunk.baseId))) {
            for (int slot = chunk.floorSlot(id); slot >= 0; slot--) {
                if (chunk.values[slot] != ABSENT) {
                    return chunk.id(slot);
                }
            }
        }
        return NO_ID;
    }

    /** Returns the least id that is greater than {@code id}, or {@link #NO_ID}. */
    long higher(long id) {
        Chunk first = chunkOf(id);
        for (Chunk chunk = first == null ? value(byId.firstEntry()) : first;
                chunk != null;
                chunk = value(byId.higherEntry(chunk.baseId))) {
            for (int slot = chunk.floorSlot(id) + 1; slot < chunk.used; slot++) {
                if (chunk.values[slot] != ABSENT) {
                    return chunk.id(slot);
                }
            }
        }
        return NO_ID;
    }

    /**
     * Visits entries chunk by chunk, in the order of the chunks' lowest ranks. The visitor must not
     * change the table.
     *
     * @param wantsRank ends the visit at the first chunk whose lowest rank it rejects
     */
    void visit(LongPredicate wantsRank, Visitor visitor) {
        for (Chunk chunk : byRank) {
            if (!wantsRank.test(chunk.lowestRank)) {
                return;
            }
            for (int slot = 0; slot < chunk.used; slot++) {
                if (chunk.values[slot] != ABSENT) {
                    visitor.visit(chunk.id(slot), chunk.values[slot]);
                }
            }
        }
    }

    private @Nullable Chunk chunkOf(long id) {
        Chunk chunk = recent;
        if (chunk == null || id < chunk.baseId || id > chunk.id(chunk.used - 1)) {
            chunk = value(byId.floorEntry(id));
            recent = chunk;
        }
        return chunk;
    }

    private Chunk existing(long id) {
        Chunk chunk = chunkOf(id);
        if (chunk == null || get(id) == ABSENT) {
            throw new IllegalStateException("no entry has id " + id);
        }
        return chunk;
    }

    private static @Nullable Chunk value(Map.@Nullable Entry<Long, Chunk> entry) {
        return entry == null ? null : entry.getValue();
    }

    private void write(Chunk chunk, int slot, long value) {
        chunk.values[slot] = value;
        long rank = value >>> rankShift;
        if (rank < chunk.lowestRank || (rank == chunk.lowestRank && slot < chunk.lowest)) {
            setLowest(chunk, slot);
        } else if (slot == chunk.lowest && rank > chunk.lowestRank) {
            int next = slot + 1;
            boolean same = next < chunk.used && rank(chunk, next) == chunk.lowestRank;
            setLowest(chunk, same ? next : findLowest(chunk));
        }
    }

    private long rank(Chunk chunk, int slot) {
        return chunk.values[slot] >>> rankShift;
    }

    private int findLowest(Chunk chunk) {
        int lowest = 0;
        long lowestRank = rank(chunk, 0);
        for (int slot = 1; slot < chunk.used; slot++) {
            long rank = rank(chunk, slot);
            if (rank < lowestRank) {
                lowest = slot;
                lowestRank = rank;
            }
        }
        return lowest;
    }

    private void setLowest(Chunk chunk, int slot) {
        chunk.lowest = slot;
        if (rank(chunk, slot) != chunk.lowestRank) {
            byRank.remove(chunk);
            chunk.lowestRank = rank(chunk, slot);
            byRank.add(chunk);
        }
    }

    /** Frees the slots of removed entries, and joins the chunk with neighbours that are small. */
    private void shrink(Chunk chunk) {
        Chunk before = value(byId.lowerEntry(chunk.baseId));
        Chunk kept = before != null && join(before, chunk) ? before : chunk;
        Chunk after = value(byId.higherEntry(kept.baseId));
        if (after == null || !join(kept, after)) {
            pack(kept, kept.live);
        }
    }

    private boolean join(Chunk first, Chunk second) {
        int live = first.live + second.live;
        if (live > CHUNK_SLOTS / 2 || !first.reaches(second.id(second.used - 1))) {
            return false;
        }
        discard(second);
        pack(first, live);
        copyLive(second, second.used, first);
        first.live = live;
        setLowest(first, findLowest(first));
        return true;
    }

    private void pack(Chunk chunk, int slots) {
        int used = chunk.used;
        chunk.used = 0;
        copyLive(chunk, used, chunk);
        resize(chunk, slots);
        setLowest(chunk, findLowest(chunk));
    }

    private static void copyLive(Chunk from, int slots, Chunk to) {
        for (int slot = 0; slot < slots; slot++) {
            if (from.values[slot] != ABSENT) {
                to.offsets[to.used] = (int) (from.id(slot) - to.baseId);
                to.values[to.used++] = from.values[slot];
            }
        }
    }

    private void resize(Chunk chunk, int slots) {
        heapChanges.accept((long) SLOT_BYTES * (slots - chunk.values.length));
        chunk.offsets = Arrays.copyOf(chunk.offsets, slots);
        chunk.values = Arrays.copyOf(chunk.values, slots);
    }

    private void discard(Chunk chunk) {
        byId.remove(chunk.baseId);
        byRank.remove(chunk);
        recent = null;
        heapChanges.accept(-CHUNK_BYTES - (long) SLOT_BYTES * chunk.values.length);
    }
}
