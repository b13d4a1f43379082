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
 * What taking a bundle would change.
 *
 * @param next what the bundle says of itself
 * @param installed the plugin of that id now; null if there is none
 * @param usedBy what needs that plugin now, by name
 */
public record PluginPlan(
        PluginDescriptor next, @Nullable PluginDescriptor installed, List<String> usedBy) {
    public PluginPlan {
        usedBy = List.copyOf(usedBy);
    }

    /** How the bundle stands to what is installed. */
    public enum Action {
        INSTALL,
        UPGRADE,
        DOWNGRADE,
        SAME
    }

    /** Versions are compared number by number; {@code 1.0.0-SNAPSHOT} comes before 1.0.0. */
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

    private static int compare(String one, String other) {
        try {
            return Version.parse(one).compareTo(Version.parse(other));
        } catch (IllegalArgumentException noNumbers) {
            return one.compareTo(other);
        }
    }

    /** What it may do that the installed one may not. */
    public Set<Capability> newCapabilities() {
        Set<Capability> more = new HashSet<>(next.capabilities());
        if (installed != null) {
            more.removeAll(installed.capabilities());
        }
        return more;
    }

    /** When it would take effect; a plugin that is new starts at once. */
    public Upgrade upgrade() {
        boolean later =
                installed != null
                        && (next.upgrade() == Upgrade.RESTART
                                || installed.upgrade() == Upgrade.RESTART);
        return later ? Upgrade.RESTART : Upgrade.LIVE;
    }
}
