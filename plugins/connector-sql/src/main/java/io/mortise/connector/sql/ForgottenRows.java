// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * The keys of the rows that expired groups have left in the output. A group that begins again
 * without a result must delete such a row.
 *
 * <p>This is a Bloom filter of at most 13 kB, because expiry must bound the state. A false positive
 * costs a tombstone for a row that does not exist. Each key has its two bits in one block, and each
 * block is an entry of the state.
 */
final class ForgottenRows {
    private static final int BLOCKS = 64;
    private static final int BLOCK_BITS = 1_024;

    /** Spreads {@link String#hashCode}. The stored state depends on this value. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Begins each value, in the place of a history's time. */
    private static final String NO_TIME = "0";

    private final QueryState state;
    private final QueryState.@Nullable Entry[] blocks = new QueryState.Entry[BLOCKS];

    private record Place(int block, int firstBit, int secondBit) {
        static Place of(String outputKey) {
            int hash = (int) ((outputKey.hashCode() * MULTIPLIER) >>> 38);
            return new Place(
                    hash / BLOCK_BITS / BLOCK_BITS,
                    hash / BLOCK_BITS % BLOCK_BITS,
                    hash % BLOCK_BITS);
        }
    }

    ForgottenRows(QueryState state, Map<String, String> stored) {
        this.state = state;
        for (int i = 0; i < BLOCKS; i++) {
            String text = stored.get(StateKeys.FORGOTTEN_PREFIX + i);
            if (text != null) {
                var block = new QueryState.TextEntry(StateKeys.FORGOTTEN_PREFIX + i, text);
                blocks[i] = block;
                state.restore(block);
            }
        }
    }

    boolean mayContain(String outputKey) {
        Place place = Place.of(outputKey);
        BitSet bits = bits(place.block());
        return bits.get(place.firstBit()) && bits.get(place.secondBit());
    }

    /** Adds a key, and returns the step that undoes this. */
    Runnable add(String outputKey) {
        Place place = Place.of(outputKey);
        BitSet bits = bits(place.block());
        if (bits.get(place.firstBit()) && bits.get(place.secondBit())) {
            return () -> {};
        }
        bits.set(place.firstBit());
        bits.set(place.secondBit());
        String base64 = Base64.getEncoder().encodeToString(bits.toByteArray());
        String text = NO_TIME + JsonWriter.text(List.of(base64));
        QueryState.Entry old = blocks[place.block()];
        set(
                place.block(),
                new QueryState.TextEntry(StateKeys.FORGOTTEN_PREFIX + place.block(), text));
        return () -> set(place.block(), old);
    }

    private BitSet bits(int index) {
        QueryState.Entry block = blocks[index];
        if (block == null) {
            return new BitSet();
        }
        List<?> values = JsonReader.parseArray(block.stateValue().substring(NO_TIME.length()));
        return BitSet.valueOf(Base64.getDecoder().decode((String) values.getFirst()));
    }

    private void set(int index, QueryState.@Nullable Entry block) {
        state.replace(blocks[index], block);
        blocks[index] = block;
    }
}
