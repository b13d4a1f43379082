// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import java.util.Random;

/** Decides which unforced changes survive a simulated power loss. */
public interface Survival {
    /** Discards all unforced changes. */
    Survival NOTHING = new Survival() {};

    /**
     * Returns how many of the {@code unforced} directory changes (creations, renames and deletions)
     * survive, counted from the oldest.
     */
    default int names(int unforced) {
        return 0;
    }

    /**
     * Decides the size of a file after the power loss. Called for each file before its sectors are
     * decided.
     *
     * @return the size in bytes, at most the greater of {@code forcedSize} and {@code size}
     */
    default int size(String path, int forcedSize, int size) {
        return forcedSize;
    }

    /** Returns true if a 512-byte sector that was written but not forced reached the medium. */
    default boolean sector(String path, int sector) {
        return false;
    }

    /** Returns a policy that keeps a random part of the unforced changes, chosen per file. */
    static Survival random(Random random) {
        return new Survival() {
            private int percent;

            @Override
            public int names(int unforced) {
                return random.nextInt(unforced + 1);
            }

            @Override
            public int size(String path, int forcedSize, int size) {
                percent = random.nextInt(101);
                if (size == forcedSize || random.nextBoolean()) {
                    return forcedSize;
                }
                int low = Math.min(size, forcedSize);
                return low + random.nextInt(Math.max(size, forcedSize) - low + 1);
            }

            @Override
            public boolean sector(String path, int sector) {
                return random.nextInt(100) < percent;
            }
        };
    }
}
