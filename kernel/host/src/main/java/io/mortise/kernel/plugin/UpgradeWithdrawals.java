// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.BundlePeers.FailedUpgrade;
import io.mortise.kernel.plugin.BundlePeers.NodeState;
import io.mortise.kernel.plugin.PreviousVersions.Previous;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * Rolls an upgrade back on the active node, and so on all nodes, when another node reports that it
 * has failed there. Thread-safe.
 *
 * <p>A version that has been serving is withdrawn only right after its upgrade, so that a node
 * which returns much later does not downgrade the cluster. A version that waits for restarts is
 * withdrawn only while no member runs it, since it may have changed that member's files.
 */
final class UpgradeWithdrawals {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeWithdrawals.class);
    private static final long PROBATION_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final PluginHost host;
    private final BundlePeers peers;
    private final Scheduler scheduler;
    private final Lock changing;

    /** The hash of each plugin's recent upgrade, by id. */
    private final Map<String, String> onProbation = new ConcurrentHashMap<>();

    /** The reports that have not been acted on, by plugin id. */
    private final Map<String, FailedUpgrade> reported = new ConcurrentHashMap<>();

    /**
     * Creates the withdrawals of one member.
     *
     * @param changing the lock that serializes the host's changes
     */
    UpgradeWithdrawals(PluginHost host, BundlePeers peers, Scheduler scheduler, Lock changing) {
        this.host = host;
        this.peers = peers;
        this.scheduler = scheduler;
        this.changing = changing;
    }

    /** Accepts another node's report without blocking, since a command may wait for that node. */
    void report(FailedUpgrade failure) {
        if (!peers.isActive()) {
            return;
        }
        reported.put(failure.id(), failure);
        scheduler.execute(
                () -> {
                    changing.lock();
                    try {
                        var _ = withdrawIfFailed(failure.id());
                    } finally {
                        changing.unlock();
                    }
                });
    }

    /**
     * Completes an upgrade that the members have followed. The caller holds the lock.
     *
     * @throws RefusedException if it has failed on one of them
     */
    void confirm(PluginEntry upgraded) {
        String id = upgraded.id();
        String hash = upgraded.hash();
        onProbation.put(id, hash);
        var _ = scheduler.schedule(() -> onProbation.remove(id, hash), PROBATION_NANOS);
        String outcome = withdrawIfFailed(id);
        if (outcome != null) {
            throw new RefusedException(Reason.INTERNAL_ERROR, outcome);
        }
    }

    /** Returns what has happened, or null if the plugin is left as it is without an attempt. */
    private @Nullable String withdrawIfFailed(String id) {
        FailedUpgrade failure = reported.remove(id);
        if (failure == null || !mayWithdraw(failure)) {
            return null;
        }
        onProbation.remove(id);
        String outcome =
                "version %s of plugin '%s' has failed on another node (%s), "
                        .formatted(failure.version(), id, failure.cause());
        try {
            host.changes().revert(id);
            outcome += "so the upgrade was withdrawn";
        } catch (IOException failed) {
            outcome += "and cannot be withdrawn: " + PlainFailure.text(failed);
        } catch (RefusedException refused) {
            outcome += "and cannot be withdrawn: " + refused.refusal().message();
        }
        LOG.error("{}", outcome);
        host.slot(id).note(outcome);
        return outcome;
    }

    private boolean mayWithdraw(FailedUpgrade failure) {
        if (host.list().stream().noneMatch(it -> it.id().equals(failure.id()))) {
            return false;
        }
        PluginSlot slot = host.slot(failure.id());
        Previous previous = host.changes().upgrades().safePrevious(slot.descriptor());
        if (previous == null || !previous.replacedBy().equals(failure.hash())) {
            return false;
        }
        if (slot.descriptor().kind() != PluginKind.STORAGE) {
            return failure.hash().equals(onProbation.get(failure.id()));
        }
        return previous.untried()
                && peers.states(slot.status()).stream()
                        .noneMatch(it -> mayRun(it, failure.version()));
    }

    private static boolean mayRun(NodeState node, String version) {
        return node.state().equals("UNKNOWN")
                || (node.state().equals(PluginState.ACTIVE.name())
                        && version.equals(node.version()));
    }
}
