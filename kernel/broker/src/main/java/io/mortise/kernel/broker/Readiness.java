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
 * Whether the broker serves: everything has started, each protocol that is wanted answers, and who
 * has a password can log in. Any thread.
 */
final class Readiness {
    private final PluginHost plugins;
    private volatile Supplier<List<Alarm>> alarms = List::of;
    private volatile boolean started;
    private volatile boolean sessionsReplayed;
    private volatile BooleanSupplier loginPossible = () -> true;

    Readiness(PluginHost plugins) {
        this.plugins = plugins;
    }

    /** Every wanted plugin was started, or failed. */
    void started() {
        started = true;
    }

    /** Stored sessions were replayed, or cannot be. */
    void sessionsReplayed() {
        sessionsReplayed = true;
    }

    boolean areSessionsReplayed() {
        return sessionsReplayed;
    }

    /** Has asked whether anybody with a password could log in. */
    void loginPossible(BooleanSupplier possible) {
        loginPossible = possible;
    }

    /** Sets the source of the active alarms. */
    void alarms(Supplier<List<Alarm>> source) {
        alarms = source;
    }

    /** The broker is about to stop. */
    void stopping() {
        started = false;
    }

    boolean ready() {
        return underWay().isEmpty() && missing().isEmpty();
    }

    Health health() {
        List<String> waitingFor = underWay();
        waitingFor.addAll(missing());
        List<Alarm> active = alarms.get();
        List<String> degraded = active.stream().map(Alarm::message).toList();
        return new Health(true, waitingFor.isEmpty(), waitingFor, degraded, active);
    }

    /** What becomes ready by itself. */
    List<String> underWay() {
        var waitingFor = new ArrayList<String>();
        if (!started) {
            waitingFor.add("the broker is starting or stopping");
        }
        if (!sessionsReplayed) {
            waitingFor.add("stored sessions are being replayed");
        }
        for (String id : plugins.notReady()) {
            waitingFor.add("plugin '" + id + "' is not ready");
        }
        return waitingFor;
    }

    /** What somebody must mend before it serves. */
    private List<String> missing() {
        var missing = new ArrayList<String>();
        for (PluginStatus plugin : plugins.list()) {
            boolean listens =
                    plugin.kind() == PluginKind.PROTOCOL || plugin.kind() == PluginKind.ADMIN;
            if (listens && plugin.state() == PluginState.FAILED) {
                missing.add(
                        "plugin '" + plugin.id() + "' has failed: mortise plugin list says why");
            }
        }
        if (!loginPossible.getAsBoolean()) {
            missing.add("no authenticator runs, so nobody can log in: see mortise plugin list");
        }
        return missing;
    }
}
