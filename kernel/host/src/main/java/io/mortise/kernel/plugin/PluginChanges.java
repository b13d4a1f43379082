// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.BundleStore.StoredBundle;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Installs, upgrades and uninstalls plugins, one change at a time, and passes each change on to the
 * other nodes of a cluster. {@link PluginHost} describes the commands. Thread-safe.
 */
final class PluginChanges {
    private final PluginHost host;
    private final BundleStore store;
    private final BundleChecks checks;
    private final PluginSlots slots;
    private final PluginUpgrades upgrades;

    /** Serializes installs, upgrades and uninstalls. */
    private final ReentrantLock changing = new ReentrantLock();

    /** Null on a single node. */
    private volatile @Nullable MemberBundles member;

    PluginChanges(PluginHost host, BundleStore store, BundleChecks checks) {
        this.host = host;
        this.store = store;
        this.checks = checks;
        this.slots = host.slots();
        this.upgrades = new PluginUpgrades(host, store);
    }

    void shareWith(BundlePeers peers, Scheduler scheduler) throws IOException {
        var withdrawals = new UpgradeWithdrawals(host, peers, scheduler, changing);
        member = new MemberBundles(host, store, peers, withdrawals);
    }

    @Nullable MemberBundles member() {
        return member;
    }

    PluginUpgrades upgrades() {
        return upgrades;
    }

    PluginStatus install(BundleFile received) throws IOException {
        changing.lock();
        try {
            return changed(installNow(received));
        } finally {
            changing.unlock();
        }
    }

    private PluginStatus installNow(BundleFile received) throws IOException {
        Origin origin = checks.trusted(received);
        PluginDescriptor descriptor = checks.inspected(received).descriptor();
        String id = descriptor.id();
        if (slots.find(id) != null) {
            store.discard(received);
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS,
                    "plugin '" + id + "' is installed already: use upgrade, or uninstall it first");
        }
        StoredBundle kept = keep(received, descriptor, origin);
        BundleUnit unit = store.load(kept);
        try {
            store.adopt(kept);
        } catch (RefusedException refused) {
            unit.uninstall();
            throw PluginHost.notCommitted("plugin '" + id + "' is not installed", refused);
        }
        store.deleteUnusedBundles();
        var slot = new PluginSlot(host, unit, PluginState.INSTALLED);
        slots.put(slot);
        slot.start();
        return slot.status();
    }

    PluginStatus upgrade(BundleFile received) throws IOException {
        changing.lock();
        try {
            PluginStatus status = changed(upgradeNow(received));
            if (member != null) {
                member.confirmUpgrade(status.id());
            }
            return PluginHost.requireNoLateFailure(host.slot(status.id()), status, "upgraded");
        } finally {
            changing.unlock();
        }
    }

    private PluginStatus upgradeNow(BundleFile received) throws IOException {
        Origin origin = checks.trusted(received);
        PluginDescriptor next = checks.inspected(received).descriptor();
        PluginSlot slot = slots.find(next.id());
        if (slot == null) {
            store.discard(received);
            throw PluginSlots.unknown(next.id(), "use install");
        }
        return upgrades.upgrade(slot, received, next, origin);
    }

    PluginStatus rollback(String id) throws IOException {
        changing.lock();
        try {
            return PluginHost.requireNoLateFailure(host.slot(id), revert(id), "rolled back");
        } finally {
            changing.unlock();
        }
    }

    /** Like {@link #rollback}, but ignores a failed stop. The caller holds the lock for changes. */
    PluginStatus revert(String id) throws IOException {
        return changed(upgradeNow(upgrades.receivePrevious(host.slot(id).descriptor().id())));
    }

    PluginStatus uninstall(String id, boolean forced) {
        changing.lock();
        try {
            PluginSlot slot = host.slot(id);
            if (host.isEngineInCluster(slot)) {
                slot.refuseInUse(
                        host.activators().needs(slot.descriptor(), true),
                        "uninstalled",
                        ", because no node of a cluster could continue without it");
            }
            slot.uninstall(forced, () -> forget(slot.descriptor()));
            slots.remove(id);
            store.deleteUnusedBundles();
            return PluginHost.requireNoLateFailure(slot, changed(slot.status()), "uninstalled");
        } finally {
            changing.unlock();
        }
    }

    private void forget(PluginDescriptor descriptor) {
        try {
            store.forget(descriptor);
        } catch (RefusedException refused) {
            throw PluginHost.notCommitted(
                    descriptor.title() + " is stopped, but not uninstalled", refused);
        }
    }

    /** See {@link PluginUpgrades#fallBack}. */
    void fallBack(PluginSlot slot) {
        changing.lock();
        try {
            upgrades.fallBack(slot);
        } finally {
            changing.unlock();
        }
    }

    /**
     * Applies another node's installation, upgrade or removal. Only a storage plugin, or the next
     * version of a running plugin, is started.
     *
     * @param former the entry that the plugin reflects, or null
     */
    void follow(String id, @Nullable PluginEntry former, @Nullable PluginEntry entry)
            throws IOException {
        PluginSlot old = slots.find(id);
        PluginEntry upgrade = entry == null || entry.hash().isEmpty() ? null : entry;
        if (old != null && upgrade != null && upgrades.follow(old, former, upgrade)) {
            return;
        }
        if (old != null) {
            old.uninstall(true, () -> {});
            slots.remove(id);
            if (upgrade != null) {
                store.previous().upgraded(old.unit(), former, upgrade, host.isEngineInCluster(old));
            } else {
                store.previous().forget(id);
            }
        }
        PluginUnit unit = store.unit(id, entry);
        if (unit != null) {
            PluginSlot slot = host.add(unit);
            if (host.isEngineInCluster(slot) && slot.status().state() == PluginState.INSTALLED) {
                host.startOrMarkFailed(slot);
            }
        }
    }

    StoredBundle keep(BundleFile received, PluginDescriptor descriptor, Origin origin)
            throws IOException {
        StoredBundle kept = store.keep(received, descriptor, origin);
        if (member != null) {
            member.distribute(kept);
        }
        return kept;
    }

    private PluginStatus changed(PluginStatus status) {
        if (member != null) {
            member.changed(status.id());
        }
        return status;
    }
}
