// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.broker;

import java.util.Map;

/**
 * The strategies of all groups of shared subscriptions.
 *
 * @param otherwise the strategy of the groups that {@code byGroup} does not name
 * @param byGroup the strategies by group name
 */
public record ShareStrategies(ShareStrategy otherwise, Map<String, ShareStrategy> byGroup) {
    /** Round robin in every group. */
    public static final ShareStrategies DEFAULT =
            new ShareStrategies(ShareStrategy.ROUND_ROBIN, Map.of());

    public ShareStrategies {
        byGroup = Map.copyOf(byGroup);
    }

    /** Returns the strategy of the group of a {@linkplain AddressFilter#shared shared} filter. */
    public ShareStrategy of(AddressFilter filter) {
        return byGroup.getOrDefault(filter.segments().get(1), otherwise);
    }

    /** Returns true if any group may have the strategy. */
    public boolean uses(ShareStrategy strategy) {
        return otherwise == strategy || byGroup.containsValue(strategy);
    }
}
