// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.admin.Administration.Health;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Determines whether the broker is ready: startup has finished, every enabled protocol is serving,
 * and users can log in. Thread-safe.
 */
public final class Readiness {
    private final PluginHost plugins;
    private final String causeSource;
    private volatile Supplier<List<Alarm>> alarms = List::of;
    private volatile boolean started;
    private volatile boolean stopping;
    private volatile boolean sessionsReplayed;
    private volatile boolean replayFailed;
    private volatile BooleanSupplier loginPossible = () -> true;

    /**
     * Creates the readiness of a node that is starting.
     *
     * @param causeSource names the command or file that shows why a plugin of this node has failed
     */
    public Readiness(PluginHost plugins, String causeSource) {
        this.plugins = plugins;
        this.causeSource = causeSource;
    }

    /** Called when every enabled plugin has started or failed. */
    public void started() {
        started = true;
    }

    /** Returns true from {@link #started} until {@link #stopping}. */
    boolean hasStarted() {
        return started;
    }

    boolean isStopping() {
        return stopping;
    }

    /** Called when the stored queues and sessions have been replayed. */
    public void sessionsReplayed() {
        sessionsReplayed = true;
    }

    /** Called when the stored queues or sessions cannot be replayed. */
    void replayFailed() {
        replayFailed = true;
    }

    /** Returns true once it is known which messages the queues and sessions need. */
    boolean areSessionsReplayed() {
        return sessionsReplayed;
    }

    /** Sets the check for whether clients can log in. */
    void loginPossible(BooleanSupplier possible) {
        loginPossible = possible;
    }

    /** Sets the source of the active alarms. */
    public void alarms(Supplier<List<Alarm>> source) {
        alarms = source;
    }

    /** Called when the broker is about to stop. */
    public void stopping() {
        stopping = true;
        started = false;
    }

    public boolean ready() {
        return pendingSteps().isEmpty() && missing(failedPlugins()).isEmpty();
    }

    public Health health() {
        List<String> waitingFor = pendingSteps();
        List<String> failed = failedPlugins();
        waitingFor.addAll(missing(failed));
        List<Alarm> active = alarms.get();
        List<String> degraded = active.stream().map(Alarm::message).toList();
        return new Health(true, waitingFor.isEmpty(), waitingFor, degraded, active, failed);
    }

    /** Describes the pending steps that will finish without an operator's action. */
    List<String> pendingSteps() {
        var waitingFor = new ArrayList<String>();
        if (!started) {
            waitingFor.add("the broker is starting or stopping");
        }
        if (!sessionsReplayed && !replayFailed) {
            waitingFor.add("stored sessions are being replayed");
        }
        for (String id : plugins.notReady()) {
            waitingFor.add("plugin '" + id + "' is not ready");
        }
        return waitingFor;
    }

    /** Describes the failures that keep clients from being served. */
    public List<String> failedServices() {
        var failures = new ArrayList<String>();
        for (PluginStatus plugin : plugins.list()) {
            if (plugin.state() == PluginState.FAILED && plugin.kind() == PluginKind.PROTOCOL) {
                failures.add("plugin '" + plugin.id() + "' has failed");
            }
        }
        if (replayFailed) {
            failures.add("the stored queues and sessions cannot be recovered");
        }
        return failures;
    }

    /** Returns the ids of the failed plugins that keep the broker from becoming ready. */
    private List<String> failedPlugins() {
        return plugins.list().stream()
                .filter(plugin -> plugin.state() == PluginState.FAILED && isNeeded(plugin.kind()))
                .map(PluginStatus::id)
                .toList();
    }

    private boolean isNeeded(PluginKind kind) {
        return kind == PluginKind.PROTOCOL
                || kind == PluginKind.ADMIN
                || (kind == PluginKind.AUTH && !loginPossible.getAsBoolean());
    }

    /** Describes what an operator must correct before the broker can become ready. */
    private List<String> missing(List<String> failedPlugins) {
        var missing = new ArrayList<String>();
        for (String id : failedPlugins) {
            missing.add("plugin '" + id + "' has failed: " + causeSource + " shows the cause");
        }
        if (replayFailed) {
            missing.add("the stored queues and sessions cannot be recovered: see the broker's log");
        }
        if (!loginPossible.getAsBoolean()) {
            missing.add("no authenticator runs, so no user can log in: see 'mortise plugin list'");
        }
        return missing;
    }
}
