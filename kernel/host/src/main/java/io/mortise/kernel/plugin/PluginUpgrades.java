// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.metadata.PluginEntry.DesiredState;
import io.mortise.kernel.plugin.BundlePeers.FailedUpgrade;
import io.mortise.kernel.plugin.BundleStore.StoredBundle;
import io.mortise.kernel.plugin.BundleStore.VerifiedBundle;
import io.mortise.kernel.plugin.PluginDescriptor.Upgrade;
import io.mortise.kernel.plugin.PreviousVersions.Previous;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Changes the version of an installed plugin on this node: by an upgrade, by following another
 * node's, or by returning to the previous version. The caller serializes these changes.
 */
final class PluginUpgrades {
    private static final Logger LOG = LoggerFactory.getLogger(PluginUpgrades.class);

    private final PluginHost host;
    private final BundleStore store;

    /** The upgrades that have failed on this node without a command to fail, by plugin id. */
    private final Map<String, FailedUpgrade> failures = new ConcurrentHashMap<>();

    PluginUpgrades(PluginHost host, BundleStore store) {
        this.host = host;
        this.store = store;
    }

    /** Replaces a plugin with a received bundle, and commits that only if it has succeeded. */
    PluginStatus upgrade(PluginSlot slot, BundleFile received, PluginDescriptor next, Origin origin)
            throws IOException {
        try {
            if (slot.status().state() != PluginState.STOPPED) {
                store.refuseDowngrade(slot.descriptor(), next);
            }
        } catch (RefusedException refused) {
            store.discard(received);
            throw refused;
        }
        StoredBundle kept = host.changes().keep(received, next, origin);
        PluginUnit old = slot.unit();
        PluginEntry former = store.catalog().entry(next.id());
        boolean later = waitsForRestart(slot, next);
        boolean withdrawn = later && isLoaded(next.id(), kept.hash());
        try {
            if (next.kind() == PluginKind.STORAGE) {
                trial(kept.bundle());
            }
            if (later) {
                requireLoadable(slot, kept);
            } else {
                slot.upgrade(store.load(kept));
            }
        } catch (RefusedException refused) {
            store.deleteUnusedBundles();
            throw refused;
        }
        try {
            store.adopt(kept);
        } catch (RefusedException refused) {
            String what = later ? " is not installed" : " serves until the broker stops";
            throw PluginHost.notCommitted(next.title() + what, refused);
        }
        store.previous().upgraded(old, former, store.entry(kept), later || !slot.isRunning());
        if (host.changes().member() != null) {
            sharePrevious(next.id(), kept.hash());
        }
        store.deleteUnusedBundles();
        if (later) {
            slot.awaitRestart(withdrawn ? null : next.version());
        }
        return slot.status();
    }

    /** Lets a member that has missed changes notice that it keeps another jar than this one. */
    private void sharePrevious(String id, String installedHash) {
        Previous previous = store.previous().find(id);
        try {
            store.catalog()
                    .putPrevious(
                            id, installedHash, previous == null ? "" : previous.entry().hash());
        } catch (RefusedException refused) {
            LOG.warn(
                    "Cannot record the previous version of plugin '{}': {}",
                    id,
                    refused.refusal().message());
        }
    }

    private boolean waitsForRestart(PluginSlot slot, PluginDescriptor next) {
        return slot.isRunning()
                && (host.isEngineInCluster(slot)
                        || next.upgrade() == Upgrade.RESTART
                        || slot.descriptor().upgrade() == Upgrade.RESTART);
    }

    /** Returns true if a jar is still loaded, because the upgrade that replaced it never ran. */
    private boolean isLoaded(String id, String hash) {
        Previous previous = store.previous().find(id);
        return previous != null && previous.untried() && previous.entry().hash().equals(hash);
    }

    /** Resolves a bundle without running it. */
    private void requireLoadable(PluginSlot slot, StoredBundle kept) throws IOException {
        BundleUnit trial = store.load(kept);
        slot.requireComplete(trial);
        try {
            trial.open();
        } finally {
            trial.uninstall();
        }
    }

    /**
     * Like {@link PluginHost#receive}, for the version that a plugin had before its last upgrade.
     *
     * @throws RefusedException if none is kept
     */
    BundleFile receivePrevious(String id) throws IOException {
        Previous previous = store.previous().find(id);
        if (previous == null
                || !store.catalog()
                        .mayBePrevious(id, previous.replacedBy(), previous.entry().hash())) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "plugin '%s' has no previous version to return to: use 'mortise plugin upgrade FILE' with the version that you want"
                            .formatted(id));
        }
        return store.receivePrevious(previous.entry());
    }

    /**
     * Returns a plugin's previous version if the broker may return to it by itself, or null. Older
     * code may not fit a newer broker, or understand the positions of connectors.
     */
    @Nullable Previous safePrevious(PluginDescriptor plugin) {
        Previous previous = store.previous().find(plugin.id());
        boolean hasConnectors =
                store.catalog().hasConnectors(plugin.id())
                        || (plugin.kind() == PluginKind.CONNECTOR
                                && !host.activators().needs(plugin, true).isEmpty());
        return previous != null && previous.isOfThisBroker() && !hasConnectors ? previous : null;
    }

    /** Starts the previous version of a FAILED plugin, if the cause is an untried upgrade. */
    void fallBack(PluginSlot slot) {
        PluginDescriptor failed = slot.descriptor();
        Previous previous = slot.hasFailedByDefect() ? safePrevious(failed) : null;
        try {
            if (previous != null
                    && previous.untried()
                    && slot.unit() instanceof BundleUnit bundle
                    && bundle.jar().hash().equals(previous.replacedBy())) {
                String cause = String.valueOf(slot.status().reason());
                slot.fallBack(store.loadPrevious(previous.entry()));
                failures.put(
                        failed.id(),
                        new FailedUpgrade(
                                failed.id(), failed.version(), previous.replacedBy(), cause));
                LOG.error(
                        "{} did not start, so the previous version {} runs in its place",
                        failed.title(),
                        previous.entry().version());
            }
        } catch (IOException | RefusedException also) {
            LOG.error(
                    "Cannot fall back from {} to its previous version: {}",
                    failed.title(),
                    also instanceof RefusedException refused
                            ? refused.refusal().message()
                            : PlainFailure.text(also));
        }
    }

    /**
     * Applies another node's upgrade to a plugin that is running, and keeps the running version if
     * the new one fails.
     *
     * @param former the entry that the plugin reflects, or null
     * @return false if the plugin is to be uninstalled and loaded again instead
     */
    boolean follow(PluginSlot slot, @Nullable PluginEntry former, PluginEntry entry)
            throws IOException {
        PluginUnit old = slot.unit();
        if (!slot.isRunning() || entry.wanted() != DesiredState.ACTIVE) {
            return false;
        }
        if (host.isEngineInCluster(slot)) {
            boolean withdrawn =
                    old instanceof BundleUnit bundle && bundle.jar().hash().equals(entry.hash());
            store.previous().upgraded(old, former, entry, true);
            // The alarm of a fallback outlasts the withdrawal, or no operator would see it.
            if (!withdrawn || slot.abandonedVersion() == null) {
                slot.awaitRestart(withdrawn ? null : entry.version());
            }
            return true;
        }
        if (slot.descriptor().upgrade() == Upgrade.RESTART && !slot.canHandOver()) {
            return false;
        }
        FailedUpgrade failure = failure(entry.id());
        if (failure != null) {
            throw new RefusedException(Reason.INTERNAL_ERROR, failure.cause());
        }
        PluginUnit next = store.unit(entry.id(), entry);
        if (next == null || (next instanceof AbsentUnit && !slot.canHandOver())) {
            return false;
        }
        // The same file is the same bundle, as when only its pinning has changed.
        if (!next.file().equals(old.file())) {
            upgradeOnce(slot, next, entry);
            store.previous().upgraded(old, former, entry, false);
        }
        return true;
    }

    /**
     * Starts a version that is about to be installed, without giving it any real work. Does nothing
     * unless it would replace another version that runs on this node.
     *
     * @throws RefusedException if it does not start
     */
    void trial(VerifiedBundle bundle) throws IOException {
        PluginDescriptor next = bundle.contents().descriptor();
        PluginSlot slot = host.slots().find(next.id());
        if (slot != null
                && slot.allowsTrial(next)
                && slot.unit() instanceof BundleUnit running
                && !running.jar().hash().equals(bundle.file().hash())) {
            slot.trial(store.load(bundle));
        }
    }

    /** Remembers a failure whose repetition would disturb the clients of the running version. */
    private void upgradeOnce(PluginSlot slot, PluginUnit next, PluginEntry entry) {
        try {
            slot.upgrade(next);
        } catch (RefusedException refused) {
            if (!slot.canHandOver() || refused.refusal().reason() == Reason.INTERNAL_ERROR) {
                String cause = refused.refusal().message();
                failures.put(
                        entry.id(),
                        new FailedUpgrade(entry.id(), entry.version(), entry.hash(), cause));
            }
            throw refused;
        }
    }

    /** Returns the failure on this node of the upgrade that the metadata names, or null. */
    @Nullable FailedUpgrade failure(String id) {
        PluginEntry entry = store.catalog().entry(id);
        return failures.computeIfPresent(
                id, (_, it) -> entry != null && entry.hash().equals(it.hash()) ? it : null);
    }
}
