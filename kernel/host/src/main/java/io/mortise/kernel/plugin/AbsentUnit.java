// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.PluginDescriptor.Upgrade;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Stands in for a plugin whose bundle is missing, modified, no longer trusted or rejected by the
 * framework. Starting it fails with that reason.
 */
record AbsentUnit(PluginDescriptor descriptor, Origin origin, String fault) implements PluginUnit {
    static AbsentUnit of(PluginEntry entry, String fault) {
        PluginKind kind = PluginKind.valueOf(entry.kind().toUpperCase(Locale.ROOT));
        var descriptor =
                new PluginDescriptor(
                        entry.id(),
                        kind,
                        entry.version(),
                        Map.of(),
                        List.of(),
                        Map.of(),
                        "",
                        Upgrade.LIVE,
                        false,
                        false,
                        null,
                        Set.of());
        return new AbsentUnit(
                descriptor,
                Origin.UNKNOWN,
                descriptor.title()
                        + " cannot run: "
                        + fault
                        + "; reinstall it with 'mortise plugin upgrade FILE', or uninstall it");
    }

    @Override
    public String file() {
        return "absent";
    }

    @Override
    public List<String> faults() {
        return List.of(fault);
    }

    @Override
    public ClassLoader open() {
        throw new IllegalStateException(fault);
    }
}
