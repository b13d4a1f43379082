// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.PersistentMap;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.plugin.SharedJars;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a node's {@link JarStore} equal to the installations in the metadata, and fetches what it
 * lacks from the members. Thread-safe; the methods block, except {@link #problems}.
 */
final class NodeLibraries implements SharedJars, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLibraries.class);

    private final JarStore store;
    private final Metadata metadata;
    private final @Nullable BundlePeers peers;

    /** Why this node cannot provide each entry for which that is so, by name. */
    private final Map<String, String> problems = new ConcurrentHashMap<>();

    /** The jars of the last installation that was begun but not committed. Guarded by this. */
    private List<String> spared = List.of();

    /** The definitions that the store fully reflects, or null if there is work. Guarded by this. */
    private @Nullable PersistentMap<?, String> followed;

    private volatile boolean closed;

    /**
     * Creates the follower.
     *
     * @param peers null on a single node
     */
    NodeLibraries(JarStore store, Metadata metadata, @Nullable BundlePeers peers) {
        this.store = store;
        this.metadata = metadata;
        this.peers = peers;
    }

    Map<String, String> problems() {
        return problems;
    }

    boolean isClosed() {
        return closed;
    }

    /** Keeps the jars of an installation that is not committed yet. */
    synchronized void spare(List<String> jars) {
        spared = jars;
        followed = null;
    }

    /** Deletes the jars that have been modified, so that {@link #follow} replaces them. */
    void verifyAll() {
        try {
            for (String sha256 : store.jars()) {
                synchronized (this) {
                    if (!closed && !store.verify(sha256)) {
                        followed = null;
                    }
                }
            }
        } catch (IOException failed) {
            LOG.warn("Cannot verify the installed jars: {}", PlainFailure.text(failed));
        }
    }

    @Override
    public @Nullable BundleFile find(String sha256) {
        return store.find(sha256);
    }

    @Override
    public synchronized void stage(List<String> jars) throws IOException {
        spare(jars);
        for (String sha256 : jars) {
            if (!store.verify(sha256)) {
                fetch(sha256);
            }
        }
    }

    private void fetch(String sha256) throws IOException {
        if (peers == null || closed) {
            throw new IOException("the jar with the SHA-256 " + sha256 + " is missing");
        }
        peers.fetch(sha256, (bytes, _) -> store.add(sha256, bytes));
    }

    @Override
    public synchronized void follow() {
        MetadataImage image = metadata.image();
        if (closed || followed == image.definitions()) {
            return;
        }
        Map<String, Installation> installed = Installation.all(image);
        problems.keySet().retainAll(installed.keySet());
        installed.forEach(this::provide);
        // Stale metadata may lack entries that were installed since.
        if (peers == null || peers.isActive() || peers.isInSync()) {
            deleteUnused(installed);
            followed = problems.isEmpty() ? image.definitions() : null;
        }
    }

    private void provide(String name, Installation installation) {
        try {
            for (String sha256 : installation.jars()) {
                if (store.find(sha256) == null) {
                    fetch(sha256);
                }
            }
            store.writeLists(name, installation);
            problems.remove(name);
        } catch (IOException | RefusedException failed) {
            String problem =
                    "this node lacks the installed '%s': %s. Run 'mortise connector install %1$s' again"
                            .formatted(
                                    name,
                                    failed instanceof RefusedException refused
                                            ? refused.refusal().message()
                                            : PlainFailure.text(failed));
            if (problems.put(name, problem) == null) {
                LOG.warn("{}", problem);
            }
        }
    }

    private void deleteUnused(Map<String, Installation> installed) {
        Set<String> used = new HashSet<>();
        installed.values().forEach(it -> used.addAll(it.jars()));
        if (used.containsAll(spared)) {
            spared = List.of();
        }
        used.addAll(spared);
        try {
            store.retainLists(installed);
            if (problems.isEmpty()) { // Otherwise a list may still name an earlier version.
                store.retainJars(used);
            }
        } catch (IOException failed) {
            LOG.warn("Cannot delete the uninstalled jars: {}", PlainFailure.text(failed));
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
