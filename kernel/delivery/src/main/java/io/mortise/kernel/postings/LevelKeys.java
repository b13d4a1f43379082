// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.Murmur2;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Collects the keys under which a {@link LevelIndex} lists scanned records. A key is the hash of a
 * level together with its depth. Not thread-safe.
 */
final class LevelKeys implements AddressScan.Visitor {
    /** The key of transaction markers, at which every reader may receive earlier records. */
    static final int MARKER = 0;

    private static final int INDEXED_LEVELS = 8;

    final AddressScan scan;
    final Set<Integer> keys = new HashSet<>();

    LevelKeys(Topic topic) {
        scan = new AddressScan(topic);
    }

    /** Returns the keys that every address has which matches the filter. */
    static int[] of(AddressFilter filter) {
        List<String> levels = filter.segments();
        return IntStream.range(0, Math.min(levels.size(), INDEXED_LEVELS))
                .filter(depth -> !levels.get(depth).equals("+") && !levels.get(depth).equals("#"))
                .map(
                        depth -> {
                            byte[] level = levels.get(depth).getBytes(UTF_8);
                            return key(depth, level, 0, level.length);
                        })
                .toArray();
    }

    private static int key(int depth, byte[] bytes, int from, int to) {
        return Murmur2.hash(bytes, from, to - from) + depth;
    }

    @Override
    public void add(long offset, byte[] address, int length) {
        for (int depth = 0, from = 0; depth < INDEXED_LEVELS && from <= length; depth++) {
            int to = AddressMapping.levelEnd(address, from, length);
            keys.add(key(depth, address, from, to));
            from = to + 1;
        }
    }

    @Override
    public void addMarker(long offset) {
        keys.add(MARKER);
    }
}
