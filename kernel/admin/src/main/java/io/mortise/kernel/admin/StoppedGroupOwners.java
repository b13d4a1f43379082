// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the installed plugins that may have consumer groups, but cannot be asked for them. */
public record StoppedGroupOwners(
        Topics topics, RunningProtocols protocols, Predicate<String> isInstalled) {
    /** The topics in which plugins store offsets, by plugin. */
    private static final Map<String, String> OFFSET_TOPICS =
            Map.of(
                    "protocol-kafka", "__consumer_offsets",
                    "protocol-rocketmq", "__mortise_rocketmq_offsets");

    /** Returns the ids of these plugins in alphabetical order. */
    public List<String> in(TenantId tenant) {
        Set<String> running = protocols.with(ConsumerGroups.class).keySet();
        return OFFSET_TOPICS.entrySet().stream()
                .filter(it -> !running.contains(RunningProtocols.name(it.getKey())))
                .filter(
                        it ->
                                topics.find(tenant, it.getValue()) != null
                                        || topics.find(TenantId.DEFAULT, it.getValue()) != null)
                .map(Map.Entry::getKey)
                .filter(isInstalled)
                .sorted()
                .toList();
    }
}
