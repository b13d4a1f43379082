// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

import java.util.Set;

/**
 * The members whose majority commits entries and elects leaders, as one member knows them.
 *
 * @param index the entry that named them last
 * @param settled true if that entry is committed and completes a change
 */
public record Voters(Set<MemberId> ids, long index, boolean settled) {
    /** The voters of a node that is not in the group. */
    public static final Voters UNKNOWN = new Voters(Set.of(), -1, false);

    public Voters {
        ids = Set.copyOf(ids);
    }
}
