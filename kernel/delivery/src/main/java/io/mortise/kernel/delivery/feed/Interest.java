// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.postings.Selection;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Set;

/** The filters of a subscriber that keeps its position. Confined to its event loop. */
final class Interest {
    private static final int FEW = 32;

    /** Immutable while there is only one filter, to save heap. */
    private Set<SubscriberFilter> filters = Set.of();

    private int version;

    void add(SubscriberFilter filter) {
        if (filters.isEmpty()) {
            filters = Set.of(filter);
        } else {
            changeable().add(filter);
        }
        version++;
    }

    void remove(SubscriberFilter filter) {
        changeable().remove(filter);
        version++;
    }

    private Set<SubscriberFilter> changeable() {
        filters = filters instanceof LinkedHashSet ? filters : new LinkedHashSet<>(filters);
        return filters;
    }

    boolean hasFewFilters() {
        return filters.size() <= FEW;
    }

    /** Matches an address against each filter, without the index. */
    Match match(String address) {
        return Match.of(
                filters.stream()
                        .filter(it -> FilterText.matches(it.filter().text(), address))
                        .toList());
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
        return postings.select(
                partition,
                filters.stream()
                        .map(SubscriberFilter::filter)
                        .filter(it -> TopicSelection.mayHold(topic, it))
                        .distinct()
                        .toList());
    }
}
