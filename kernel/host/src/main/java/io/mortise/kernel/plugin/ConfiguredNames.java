// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.config.NearestName;
import io.mortise.kernel.config.PluginSection;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks the listener and plugin names in mortise.yaml against the plugins that are present. An
 * unknown name is allowed, because its plugin may be installed later. A likely misspelling of a
 * known name is rejected, because it would never take effect.
 */
public final class ConfiguredNames {
    private final Collection<PluginDescriptor> plugins;
    private final List<String> notes = new ArrayList<>();

    private ConfiguredNames(Collection<PluginDescriptor> plugins) {
        this.plugins = plugins;
    }

    /**
     * Checks the names in a configuration.
     *
     * @return a message for each name that has no effect yet
     * @throws RefusedException if a name is misspelled; the message gives its line and the
     *     correction
     */
    public static List<String> check(BrokerConfig config, Collection<PluginDescriptor> plugins) {
        var names = new ConfiguredNames(plugins);
        names.plugins(config.plugins());
        names.listeners(config.listeners().values());
        return names.notes;
    }

    private void plugins(Map<String, PluginSection> sections) {
        var ids = new TreeSet<String>();
        plugins.forEach(plugin -> ids.add(plugin.id()));
        sections.forEach(
                (id, section) ->
                        judge(
                                section.where(),
                                "plugins." + id,
                                id,
                                ids,
                                "plugin '" + id + "'",
                                ""));
    }

    private void listeners(Collection<ListenerConfig> listeners) {
        var names = new TreeSet<String>();
        for (PluginDescriptor plugin : plugins) {
            List<String> said = plugin.listeners();
            if (said != null) {
                names.addAll(said);
            } else if (plugin.kind() == PluginKind.PROTOCOL || plugin.kind() == PluginKind.ADMIN) {
                return; // The plugin does not declare its listeners, so any name may be valid.
            }
        }
        for (ListenerConfig listener : listeners) {
            String name = listener.name();
            String protocol = listener.protocol();
            boolean further = !protocol.equals(name);
            if (further && names.contains(name)) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "%s: 'listeners.%s' is a protocol itself: give the listener of '%s' another name"
                                .formatted(listener.declared(), name, protocol));
            }
            judge(
                    listener.declared(),
                    "listeners." + name + (further ? ".protocol: " + protocol : ""),
                    protocol,
                    names,
                    "plugin with the listener '" + protocol + "'",
                    further
                            ? ""
                            : " (an additional listener of a protocol names it by 'protocol:')");
        }
    }

    private void judge(
            String where,
            String path,
            String name,
            Collection<String> known,
            String what,
            String hint) {
        if (known.contains(name)) {
            return;
        }
        String right = NearestName.misspelt(name, known);
        if (right != null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where + ": unknown name '" + path + "'; did you mean '" + right + "'?" + hint);
        }
        notes.add(
                "%s: '%s' has no effect until there is a %s; there are: %s"
                        .formatted(
                                where,
                                path,
                                what,
                                known.isEmpty() ? "none" : String.join(", ", known)));
    }
}
