// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.traffic.Rates;
import io.mortise.kernel.traffic.TrafficReport.ClientUse;
import io.mortise.kernel.traffic.TrafficReport.TopicUse;
import io.mortise.kernel.traffic.Volume;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The traffic of one topic's clients on all nodes in the last interval. */
public record TopicTraffic(List<TopicUse> uses, double seconds) {
    /** One of the busiest clients, with its rates in the topic. */
    public record BusyClient(String plugin, String name, String address, Rates rates) {}

    /** Returns the rates by the id of the protocol's plugin. */
    public Map<String, Rates> byPlugin() {
        Map<String, Volume> volumes = new HashMap<>();
        uses.forEach(it -> volumes.merge(it.plugin(), it.volume(), Volume::plus));
        Map<String, Rates> rates = new TreeMap<>();
        volumes.forEach((plugin, volume) -> rates.put(plugin, Rates.of(volume, seconds)));
        return rates;
    }

    /** Returns the busiest publishers and receivers of each protocol and node. */
    public List<BusyClient> clients() {
        Map<List<String>, ClientUse> merged = new HashMap<>();
        uses.forEach(
                use ->
                        use.busiest()
                                .forEach(
                                        it ->
                                                merged.merge(
                                                        List.of(it.plugin(), it.address()),
                                                        it,
                                                        ClientUse::plus)));
        return merged.values().stream()
                .sorted(
                        Comparator.comparingLong(
                                it -> -it.volume().messagesIn() - it.volume().messagesOut()))
                .map(
                        it ->
                                new BusyClient(
                                        it.plugin(),
                                        it.name(),
                                        it.address(),
                                        Rates.of(it.volume(), seconds)))
                .toList();
    }
}
