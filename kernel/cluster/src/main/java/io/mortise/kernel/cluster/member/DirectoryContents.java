// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

import java.util.UUID;

/**
 * Whose data a node has, according to its metadata.
 *
 * @param clusterId the id that clients see, or empty
 * @param group the group of the stored roster, or null if there is none
 */
public record DirectoryContents(
        Owner owner, String clusterId, @Nullable UUID group, int featureLevel) {
    public static final DirectoryContents EMPTY = new DirectoryContents(Owner.NOBODY, "", null, 1);

    /** The kind of node that wrote the data. */
    public enum Owner {
        NOBODY,
        SINGLE_NODE,
        MEMBER
    }
}
