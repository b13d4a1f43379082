// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.postings.Selection;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The filters of a subscriber that keeps its position. Confined to its event loop. */
final class Interest {
    /**
     * The number of times each filter was added. Immutable while there is only one, to save heap.
     */
    private Map<AddressFilter, Integer> filters = Map.of();

    private int version;

    void add(AddressFilter filter) {
        if (filters.isEmpty()) {
            filters = Map.of(filter, 1);
        } else {
            changeable().merge(filter, 1, Integer::sum);
        }
        version++;
    }

    void remove(AddressFilter filter) {
        changeable().computeIfPresent(filter, (_, count) -> count == 1 ? null : count - 1);
        version++;
    }

    private Map<AddressFilter, Integer> changeable() {
        filters = filters instanceof LinkedHashMap ? filters : new LinkedHashMap<>(filters);
        return filters;
    }

    /** Returns a number that changes whenever a filter is added or removed. */
    int version() {
        return version;
    }

    /**
     * Returns the postings selection of the filters for a partition, or null if all records must be
     * read.
     */
    @Nullable Selection in(Topic topic, Partition partition, Postings postings) {
        List<AddressFilter> here = new ArrayList<>(filters.size());
        for (AddressFilter filter : filters.keySet()) {
            if (TopicSelection.mayHold(topic, filter)) {
                here.add(filter);
            }
        }
        return postings.select(partition, here);
    }
}
