// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The plugins that lie in directories, as far as a look at the files tells, without a broker. */
public final class PresentPlugins {
    private final Map<String, PluginDescriptor> byId = new TreeMap<>();

    /**
     * Looks.
     *
     * @param shipped directory of the bundles that came with the broker
     * @param installed {@code data/plugins}, which may be absent
     */
    public PresentPlugins(@Nullable Path shipped, Path installed) {
        if (shipped != null) {
            addAll(shipped);
        }
        addAll(installed);
    }

    private void addAll(Path directory) {
        try {
            DiskFileLayer files = DiskFileLayer.existing(directory);
            for (String name : files.list("")) {
                if (name.endsWith(".jar")) {
                    add(new BundleFile(files, files.root(), name));
                }
            }
        } catch (IOException absent) {
            // nothing is installed there
        }
    }

    private void add(BundleFile file) {
        try {
            PluginDescriptor descriptor = file.contents().descriptor();
            byId.put(descriptor.id(), descriptor);
        } catch (RefusedException noPlugin) {
            // a start logs it and goes on
        }
    }

    /**
     * Checks what mortise.yaml says about plugins and their listeners.
     *
     * @return what has no effect yet, in sentences
     * @throws RefusedException the first fault, in plain words
     */
    public List<String> check(BrokerConfig config) {
        List<String> notes = new ArrayList<>(ConfiguredNames.check(config, byId.values()));
        config.plugins()
                .forEach(
                        (id, section) -> {
                            PluginDescriptor descriptor = byId.get(id);
                            if (descriptor != null) {
                                SettingsCheck.check(descriptor, section);
                            }
                        });
        return notes;
    }
}
