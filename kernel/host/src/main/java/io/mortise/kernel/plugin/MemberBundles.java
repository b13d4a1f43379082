// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.metadata.PluginEntry.DesiredState;
import io.mortise.kernel.plugin.BundlePeers.FailedUpgrade;
import io.mortise.kernel.plugin.BundleStore.StoredBundle;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Keeps the bundles of a cluster's member equal to those that the metadata names, and supplies them
 * to other members. Thread-safe; the methods may block, except the queries.
 */
public final class MemberBundles {
    private static final Logger LOG = LoggerFactory.getLogger(MemberBundles.class);

    /** A failed upgrade is reported again after this many calls of {@link #follow}. */
    private static final int REPORT_INTERVAL = 5;

    /** The part of a plugin's entry that selects its bundle. */
    private record Selection(String hash, boolean pinned, boolean removed) {
        static Selection of(@Nullable PluginEntry entry) {
            return entry == null
                    ? new Selection("", false, false)
                    : new Selection(
                            entry.hash(), entry.pinned(), entry.wanted() == DesiredState.REMOVED);
        }
    }

    private final PluginHost host;
    private final BundleStore store;
    private final BundlePeers peers;
    private final UpgradeWithdrawals withdrawals;

    /** The calls of {@link #follow} since each failed upgrade, by plugin id. Guarded by this. */
    private final Map<String, Integer> failureAges = new TreeMap<>();

    /** The files that other members may fetch although the metadata does not name them, by hash. */
    private final Map<String, BundleFile> offered = new ConcurrentHashMap<>();

    /** The entry that the host reflects, for each plugin that has one. Guarded by this. */
    private final Map<String, PluginEntry> followed = new TreeMap<>();

    /** Why each plugin that does not follow its entry cannot. */
    private final Map<String, String> problems = new ConcurrentHashMap<>();

    private volatile @Nullable SharedJars sharedJars;
    private volatile boolean lackedEngine;
    private volatile long followedVersion;
    private boolean hasUnusedFiles;

    MemberBundles(
            PluginHost host, BundleStore store, BundlePeers peers, UpgradeWithdrawals withdrawals)
            throws IOException {
        this.withdrawals = withdrawals;
        this.host = host;
        this.store = store;
        this.peers = peers;
        for (PluginEntry entry : store.catalog().entries()) {
            if (host.fault(entry.id()) == null || store.isIntact(entry)) {
                followed.put(entry.id(), entry);
            } else if (isEngine(entry)) {
                lackedEngine = true;
            }
        }
    }

    private static boolean isEngine(PluginEntry entry) {
        return entry.kind().equals(PluginKind.STORAGE.text());
    }

    public BundlePeers peers() {
        return peers;
    }

    /** Returns true if the jar of a storage plugin was missing when the node opened its logs. */
    public boolean lackedEngine() {
        return lackedEngine;
    }

    /** Returns the version of the metadata at the last call of {@link #follow}. */
    public long followedVersion() {
        return followedVersion;
    }

    /** Returns why this node lacks a usable bundle of each plugin for which that is so, by id. */
    public Map<String, String> problems() {
        Map<String, String> all = new TreeMap<>();
        for (PluginStatus plugin : host.list()) {
            String fault = host.fault(plugin.id());
            if (fault != null) {
                all.put(plugin.id(), fault);
            }
        }
        all.putAll(problems);
        return all;
    }

    /** Distributes further jars with the bundles. Call it before the node connects. */
    public void share(SharedJars jars) {
        sharedJars = jars;
    }

    // Supplying other members.

    /** Lets other members fetch a file while an action runs, which receives the file's hash. */
    public <T> T offering(BundleFile file, Function<String, T> action) throws IOException {
        String hash = file.hash();
        offered.put(hash, file);
        try {
            return action.apply(hash);
        } finally {
            offered.remove(hash, file);
        }
    }

    /** Returns a part of a bundle, which is empty at its end. */
    public ByteBuffer read(String hash, long position, int maxBytes) throws IOException {
        BundleFile bundle = find(hash);
        try (StorageFile file = bundle.files().open(bundle.name(), OpenMode.READ)) {
            ByteBuffer part = ByteBuffer.allocate(maxBytes);
            var _ = file.read(part, position);
            return part.flip();
        }
    }

    public byte @Nullable [] signature(String hash) throws IOException {
        return find(hash).signature();
    }

    private BundleFile find(String hash) throws IOException {
        BundleFile file = offered.get(hash);
        file = file == null ? store.fileWith(hash) : file;
        SharedJars jars = sharedJars;
        file = file == null && jars != null ? jars.find(hash) : file;
        if (file == null) {
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "it does not have the jar");
        }
        return file;
    }

    /** Has the other members accept a bundle before the active node installs it. */
    void distribute(StoredBundle kept) throws IOException {
        BundleFile file = kept.bundle().file();
        offered.put(kept.hash(), file);
        try {
            peers.stage(store.entry(kept));
        } catch (RefusedException refused) {
            store.discard(file);
            throw refused;
        } finally {
            offered.remove(kept.hash(), file);
        }
    }

    /** Called on the active node when a command has changed a plugin. */
    void changed(String id) {
        problems.remove(id);
        peers.awaitFollowers();
    }

    /** Throws a {@link RefusedException} if the last upgrade has failed on another member. */
    void confirmUpgrade(String id) {
        PluginEntry entry = store.catalog().entry(id);
        if (entry != null) {
            withdrawals.confirm(entry);
        }
    }

    /** Called when another node reports that an upgrade has failed there. Does not block. */
    public void upgradeFailed(FailedUpgrade failure) {
        withdrawals.report(failure);
    }

    // Following the active node.

    /** Fetches a file from another member, like {@link PluginHost#receive}. */
    public BundleFile fetch(String hash) {
        return peers.fetch(
                hash,
                (jar, signature) -> {
                    BundleFile received = store.receive(jar, signature);
                    if (received.hash().equals(hash)) {
                        return received;
                    }
                    store.discard(received);
                    return null;
                });
    }

    /** Returns the fetched file, or null if this node had the bundle. */
    private @Nullable BundleFile fetchIfAbsent(PluginEntry entry) throws IOException {
        return store.isIntact(entry) ? null : store.keep(fetch(entry.hash()), entry);
    }

    /**
     * Fetches a bundle that the active node is about to install.
     *
     * @throws RefusedException if this node's keys, SPI or settings do not allow it, or it does not
     *     start here
     */
    public synchronized void stage(PluginEntry entry) throws IOException {
        if (!peers.runs(entry.kind())) {
            return;
        }
        store.spare(entry);
        hasUnusedFiles = true;
        BundleFile fetched = fetchIfAbsent(entry);
        try {
            BundleStore.VerifiedBundle bundle = store.verified(entry);
            host.checks().requireRunnable(bundle);
            host.changes().upgrades().trial(bundle);
        } catch (RefusedException refused) {
            if (fetched != null) {
                store.discard(fetched);
            }
            throw refused;
        }
    }

    /** See {@link SharedJars#stage}. */
    public void stageJars(List<String> hashes) throws IOException {
        SharedJars jars = sharedJars;
        if (jars == null) {
            throw new RefusedException(Reason.UNSUPPORTED, "it lacks the feature 'connectors'");
        }
        jars.stage(hashes);
    }

    /**
     * Installs, upgrades and removes what the active node has. Call it only on a node that handles
     * no commands.
     */
    public synchronized void follow() {
        long version = store.catalog().version();
        SharedJars jars = sharedJars;
        if (jars != null) {
            jars.follow(); // first, because a plugin may need a driver to start
        }
        Set<String> ids = new TreeSet<>(followed.keySet());
        ids.addAll(problems.keySet());
        store.catalog().entries().forEach(it -> ids.add(it.id()));
        for (String id : ids) {
            try {
                follow(id);
                problems.remove(id);
            } catch (IOException | RefusedException failed) {
                String problem =
                        "plugin '"
                                + id
                                + "' differs from the cluster's: "
                                + (failed instanceof RefusedException refused
                                        ? refused.refusal().message()
                                        : PlainFailure.text(failed));
                if (problems.put(id, problem) == null) {
                    LOG.warn("{}; retrying", problem);
                }
            }
            reportFailure(id);
        }
        if (hasUnusedFiles && problems.isEmpty() && peers.isInSync()) {
            hasUnusedFiles = false;
            store.deleteUnusedBundles();
        }
        followedVersion = version;
    }

    private void reportFailure(String id) {
        FailedUpgrade failure = host.changes().upgrades().failure(id);
        if (failure == null) {
            failureAges.remove(id);
        } else if (failureAges.merge(id, 1, Integer::sum) % REPORT_INTERVAL == 1) {
            peers.report(failure);
        }
    }

    private void follow(String id) throws IOException {
        PluginEntry entry = store.catalog().entry(id);
        if (entry != null && !peers.runs(entry.kind())) {
            return;
        }
        PluginEntry former = followed.get(id);
        if (Selection.of(entry).equals(Selection.of(former)) && !problems.containsKey(id)) {
            return;
        }
        if (entry != null) {
            fetchIfAbsent(entry);
        }
        host.changes().follow(id, former, entry);
        followed.compute(id, (_, _) -> entry);
        hasUnusedFiles = true;
    }
}
