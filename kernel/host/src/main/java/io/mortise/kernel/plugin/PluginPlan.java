// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.plugin.PluginDescriptor.Upgrade;

import org.jspecify.annotations.Nullable;

import java.lang.module.ModuleDescriptor.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The changes that installing a bundle would make.
 *
 * @param next the bundle's descriptor
 * @param installed the descriptor of the installed plugin with the same id, or null
 * @param usedBy the names of the installed plugin's dependents
 */
public record PluginPlan(
        PluginDescriptor next, @Nullable PluginDescriptor installed, List<String> usedBy) {
    public PluginPlan {
        usedBy = List.copyOf(usedBy);
    }

    /** How the bundle's version relates to the installed one. */
    public enum Action {
        INSTALL,
        UPGRADE,
        DOWNGRADE,
        SAME
    }

    /** Compares the versions numerically. {@code 1.0.0-SNAPSHOT} is lower than 1.0.0. */
    public Action action() {
        if (installed == null) {
            return Action.INSTALL;
        }
        int order = compare(next.version(), installed.version());
        if (order == 0) {
            return Action.SAME;
        }
        return order > 0 ? Action.UPGRADE : Action.DOWNGRADE;
    }

    static int compare(String one, String other) {
        try {
            return Version.parse(one).compareTo(Version.parse(other));
        } catch (IllegalArgumentException noNumbers) {
            return one.compareTo(other);
        }
    }

    /** Returns the capabilities that the bundle has and the installed version does not. */
    public Set<Capability> newCapabilities() {
        Set<Capability> more = new HashSet<>(next.capabilities());
        if (installed != null) {
            more.removeAll(installed.capabilities());
        }
        return more;
    }

    /** Returns when the change would take effect. A new plugin starts immediately. */
    public Upgrade upgrade() {
        boolean later =
                installed != null
                        && (next.upgrade() == Upgrade.RESTART
                                || installed.upgrade() == Upgrade.RESTART);
        return later ? Upgrade.RESTART : Upgrade.LIVE;
    }
}
