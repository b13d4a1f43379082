// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.state;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Presents a sequence of chunks as a read-only map, in which the latest entry of each key counts.
 * It is a hash table of locations with linear probing, and has no object for an entry: keys and
 * values are decoded when they are read. Not thread-safe.
 */
public final class ChunkIndex extends AbstractMap<String, String> {
    /** A location is a chunk's number, which is positive, followed by this many bits of offset. */
    private static final int OFFSET_BITS = 18;

    /** Every entry starts below this offset of its chunk. */
    public static final int MAX_OFFSET = 1 << OFFSET_BITS;

    private static final long FREE = 0;
    private static final int MIN_SLOTS = 16;

    /** Random, so that publishers cannot choose colliding keys. */
    private final long seed;

    private final Map<Long, String> chunks = new HashMap<>();
    private long[] locations = new long[MIN_SLOTS];
    private int[] hashes = new int[MIN_SLOTS];
    private int size;
    private long liveBytes;

    public ChunkIndex(long seed) {
        this.seed = seed;
    }

    /** Returns a map that later changes do not affect. It shares the chunks. */
    public Map<String, String> snapshot() {
        var copy = new ChunkIndex(seed);
        copy.chunks.putAll(chunks);
        copy.locations = locations.clone();
        copy.hashes = hashes.clone();
        copy.size = size;
        return Collections.unmodifiableMap(copy);
    }

    /** Applies the entries of the next chunk. */
    public void addChunk(long number, String chunk) {
        chunks.put(number, chunk);
        for (ChunkEntry entry : ChunkEntry.readAll(chunk)) {
            apply(entry, location(number, entry));
        }
    }

    /** Forgets and returns a chunk that has no live entries. */
    public String removeChunk(long number) {
        return requireNonNull(chunks.remove(number));
    }

    public String chunk(long number) {
        return requireNonNull(chunks.get(number));
    }

    /** Returns the entries of a chunk that hold the current values of their keys. */
    public List<ChunkEntry> liveEntries(long number) {
        return ChunkEntry.readAll(chunk(number)).stream()
                .filter(entry -> locationOf(entry.key()) == location(number, entry))
                .toList();
    }

    /** Returns the length of all live entries. */
    public long liveBytes() {
        return liveBytes;
    }

    @Override
    public @Nullable String get(@Nullable Object key) {
        long location = key instanceof String text ? locationOf(StateText.pack(text)) : FREE;
        return location == FREE ? null : StateText.unpack(entryAt(location).value());
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<String, String>> iterator() {
                return Arrays.stream(locations)
                        .filter(location -> location != FREE)
                        .mapToObj(location -> decode(entryAt(location)))
                        .iterator();
            }
        };
    }

    private static Entry<String, String> decode(ChunkEntry entry) {
        return Map.entry(StateText.unpack(entry.key()), StateText.unpack(entry.value()));
    }

    private void apply(ChunkEntry entry, long location) {
        String key = entry.key();
        int hash = hash(key);
        int slot = slotOf(key, hash);
        boolean present = locations[slot] != FREE;
        if (present) {
            liveBytes -= entryAt(locations[slot]).length();
            size--;
        }
        if (!entry.isDeletion()) {
            locations[slot] = location;
            hashes[slot] = hash;
            liveBytes += entry.length();
            size++;
        } else if (present) {
            free(slot);
        }
        if (size > locations.length / 4 * 3) {
            rehash(locations.length * 2);
        } else if (size < locations.length / 8 && locations.length > MIN_SLOTS) {
            rehash(locations.length / 2);
        }
    }

    private long locationOf(String key) {
        return locations[slotOf(key, hash(key))];
    }

    /** Returns the slot that has a key, or else the free one at which the search ends. */
    private int slotOf(String key, int hash) {
        int slot = wrap(hash);
        while (locations[slot] != FREE
                && !(hashes[slot] == hash && entryAt(locations[slot]).hasKey(key))) {
            slot = wrap(slot + 1);
        }
        return slot;
    }

    /** Frees a slot, and moves back the entries whose search would otherwise end at the gap. */
    private void free(int slot) {
        int gap = slot;
        for (int next = wrap(slot + 1); locations[next] != FREE; next = wrap(next + 1)) {
            if (wrap(next - hashes[next]) >= wrap(next - gap)) {
                locations[gap] = locations[next];
                hashes[gap] = hashes[next];
                gap = next;
            }
        }
        locations[gap] = FREE;
    }

    private void rehash(int slots) {
        long[] oldLocations = locations;
        int[] oldHashes = hashes;
        locations = new long[slots];
        hashes = new int[slots];
        for (int i = 0; i < oldLocations.length; i++) {
            if (oldLocations[i] != FREE) {
                int slot = wrap(oldHashes[i]);
                while (locations[slot] != FREE) {
                    slot = wrap(slot + 1);
                }
                locations[slot] = oldLocations[i];
                hashes[slot] = oldHashes[i];
            }
        }
    }

    private int wrap(int slot) {
        return slot & (locations.length - 1);
    }

    private int hash(String key) {
        long hash = seed;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> Integer.SIZE;
        }
        return (int) hash;
    }

    private static long location(long number, ChunkEntry entry) {
        return (number << OFFSET_BITS) | entry.start();
    }

    private ChunkEntry entryAt(long location) {
        return ChunkEntry.read(chunk(location >>> OFFSET_BITS), (int) (location % MAX_OFFSET));
    }
}
