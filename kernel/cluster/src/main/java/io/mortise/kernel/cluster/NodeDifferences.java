// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.config.Features;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Describes how nodes differ in what an operator must supply to all of them. */
final class NodeDifferences {
    private static final int MAX_NAMED_FILES = 3;

    private NodeDifferences() {}

    /** Names the settings in which another node differs from this one. */
    static List<String> settings(int nodeId, NodeReport other, NodeReport own) {
        List<String> names = new ArrayList<>();
        new TreeMap<>(own.settings())
                .forEach(
                        (name, value) -> {
                            if (differ(value, other.settings().get(name))) {
                                names.add(name);
                            }
                        });
        if (differ(own.inventory().topics(), other.inventory().topics())) {
            names.add("the section topics");
        }
        if (differ(own.inventory().users(), other.inventory().users())) {
            names.add("users.yaml or its secrets");
        }
        return names.stream()
                .map(
                        it ->
                                "node "
                                        + nodeId
                                        + " differs from this node in "
                                        + it
                                        + ", which must be equal on all nodes")
                .toList();
    }

    private static boolean differ(String own, @Nullable String other) {
        return other != null && !own.equals(other);
    }

    /**
     * Names the features, plugins, drivers and archives that some reachable nodes lack or cannot
     * run.
     */
    static List<String> plugins(Collection<PeerStatus> nodes) {
        Map<Integer, NodeReport> reports = new TreeMap<>();
        for (PeerStatus node : nodes) {
            NodeReport report = node.report();
            if (node.reachable() && report != null && !report.plugins().isEmpty()) {
                reports.put(node.nodeId(), report);
            }
        }
        List<String> warnings = new ArrayList<>();
        reports.forEach(
                (id, report) -> {
                    warnings.addAll(features(id, report, reports.values()));
                    List<String> plugins = missing(report, reports.values(), NodeReport::plugins);
                    if (!plugins.isEmpty()) {
                        warnings.add(
                                "node %d lacks %s, which another node has. A node fetches what 'mortise plugin install' has installed, but no copy in plugins/"
                                        .formatted(id, String.join(", ", plugins)));
                    }
                    List<String> files =
                            missing(report, reports.values(), it -> it.inventory().libraries());
                    if (!files.isEmpty()) {
                        warnings.add(
                                "node %d lacks %s%s in its data directory. Copy it there from another node, or connectors fail when it becomes active"
                                        .formatted(
                                                id,
                                                String.join(
                                                        ", ",
                                                        files.subList(
                                                                0,
                                                                Math.min(
                                                                        files.size(),
                                                                        MAX_NAMED_FILES))),
                                                files.size() > MAX_NAMED_FILES ? " and more" : ""));
                    }
                    for (NodeInventory.Plugin plugin : report.inventory().plugins()) {
                        if (plugin.reason() != null) {
                            warnings.add("on node " + id + ", " + plugin.reason());
                        }
                    }
                });
        return warnings;
    }

    private static List<String> features(int id, NodeReport node, Collection<NodeReport> all) {
        return Features.installed().known().stream()
                .filter(node.inventory()::lacks)
                .filter(name -> all.stream().anyMatch(it -> !it.inventory().lacks(name)))
                .map(
                        name ->
                                "node %d lacks the feature '%s', which another node has. Assemble all members alike"
                                        .formatted(id, name))
                .toList();
    }

    private static List<String> missing(
            NodeReport node, Collection<NodeReport> all, Function<NodeReport, Set<String>> names) {
        return all.stream()
                .flatMap(it -> names.apply(it).stream())
                .filter(it -> !names.apply(node).contains(it))
                .distinct()
                .sorted()
                .toList();
    }
}
