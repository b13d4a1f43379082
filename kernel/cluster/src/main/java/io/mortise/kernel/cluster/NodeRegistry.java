// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.metadata.ClusterEntries;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.metadata.PluginDefinitions;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker.Endpoint;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The version, client addresses and features of every node, stored in the metadata. An active node
 * can therefore also name a node that has been down since before its own start, and clients find
 * that node if it is the next to lead. Thread-safe.
 */
final class NodeRegistry implements AutoCloseable {

    /** The features are null in an entry that 0.8.0 or earlier has stored. */
    record Entry(String version, List<Endpoint> endpoints, @Nullable List<String> features) {}

    private record Stored(String text, Entry entry) {}

    private final PluginDefinitions definitions;
    private final Map<Integer, Stored> stored = new ConcurrentHashMap<>();
    private final Set<Integer> updating = ConcurrentHashMap.newKeySet();
    private final Registration following;

    NodeRegistry(Metadata metadata) {
        this.definitions = new PluginDefinitions(metadata, ClusterEntries.NODES);
        this.following = definitions.onChange(this::changed);
    }

    private void changed(String name, @Nullable String text) {
        if (text == null) {
            stored.remove(Integer.valueOf(name));
        } else {
            stored.put(
                    Integer.valueOf(name),
                    new Stored(text, NodeJson.decode(text.getBytes(UTF_8), Entry.class)));
        }
    }

    /** Returns a node's entry, or null if no active node has seen it yet. */
    @Nullable Entry find(int nodeId) {
        Stored known = stored.get(nodeId);
        return known == null ? null : known.entry();
    }

    /** Returns true if a node is known to have lacked a feature when it last ran. */
    boolean lacks(int nodeId, String feature) {
        Entry entry = find(nodeId);
        return entry != null && entry.features() != null && !entry.features().contains(feature);
    }

    /** Stores a node's report if it differs. Only the active node calls this, and repeats it. */
    void update(int nodeId, NodeReport report) {
        var entry = new Entry(report.version(), report.endpoints(), report.inventory().features());
        Stored known = stored.get(nodeId);
        if ((known == null || !known.entry().equals(entry)) && updating.add(nodeId)) {
            definitions
                    .replace(
                            Integer.toString(nodeId),
                            known == null ? null : known.text(),
                            new String(NodeJson.encode(entry), UTF_8))
                    .whenComplete((_, _) -> updating.remove(nodeId));
        }
    }

    @Override
    public void close() {
        following.close();
    }
}
