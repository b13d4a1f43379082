// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

/**
 * A set of stored and transmitted formats. The nodes of a cluster are upgraded one at a time, so
 * each writes only the formats of the level that all support. A change that adds a format adds a
 * level, and lists it in docs/internals/cluster-formats.md.
 */
public record FeatureLevel(int number) {
    /** The level of metadata that stores none. */
    public static final FeatureLevel INITIAL = new FeatureLevel(1);

    /**
     * The lowest level at which this release serves clients. An elected node raises a lower one
     * first, so no other code has to check for it.
     */
    public static final FeatureLevel MINIMUM = new FeatureLevel(22);

    /** The first release that supports {@link #MINIMUM}. */
    public static final String MINIMUM_RELEASE = "0.9.0";

    /** The formats of release 0.10.0. */
    public static final FeatureLevel SAFE_DEFAULTS = new FeatureLevel(23);

    /** The highest level that this release supports. */
    public static final FeatureLevel LATEST = SAFE_DEFAULTS;

    /**
     * Returns the level with a number.
     *
     * @throws IllegalArgumentException if this release does not support it
     */
    public static FeatureLevel of(int number) {
        if (number > LATEST.number) {
            throw new IllegalArgumentException(
                    "the cluster has feature level %d, but this release supports %d and below. Upgrade this node"
                            .formatted(number, LATEST.number));
        }
        return new FeatureLevel(number);
    }

    /**
     * Returns the format version of a data directory and of a backup at this level. A level below
     * the minimum has the version of the minimum.
     */
    public int formatVersion() {
        return includes(SAFE_DEFAULTS) ? 7 : 6;
    }

    /** Returns true if the formats of {@code other} may be written at this level. */
    public boolean includes(FeatureLevel other) {
        return number >= other.number;
    }
}
