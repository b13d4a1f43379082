// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.remote.PackEpochs;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The active node's response to a {@link GroupReport}.
 *
 * @param why the reason unless the report is accepted
 * @param record what the group must store about the members before it takes packs
 * @param packsFrom no stub names a pack of a lower epoch
 * @param spared the epochs whose ledgers must stay nevertheless
 * @param releasedBelow the offset below which a spared ledger's packs can go, by its epoch, or null
 * @param members the present members, or null unless the report is from a registered leader
 */
record GroupOrders(
        Outcome outcome,
        String why,
        @Nullable GroupRecord record,
        long packsFrom,
        List<PackEpochs.Period> spared,
        @Nullable Map<Long, Long> releasedBelow,
        @Nullable List<JournalGroup.Node> members) {
    enum Outcome {
        ACCEPTED,
        /** The group keeps its data, and takes no packs. */
        REFUSED,
        /** The group's nodes exit. */
        REMOVED
    }

    static GroupOrders of(Outcome outcome, String why) {
        return new GroupOrders(outcome, why, null, 0, List.of(), null, null);
    }

    boolean releases(long epoch) {
        return epoch < packsFrom && spared.stream().noneMatch(it -> it.contains(epoch));
    }
}
