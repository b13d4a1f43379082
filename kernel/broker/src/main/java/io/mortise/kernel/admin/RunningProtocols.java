// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.Registration;
import io.mortise.spi.protocol.Protocol;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The protocols that run now, for what they can do beyond {@link Protocol}. Any thread. */
public final class RunningProtocols {
    private static final String PREFIX = "protocol-";

    private record Run(String name, Protocol protocol) {}

    private final List<Run> running = new CopyOnWriteArrayList<>();

    /** Knows a protocol until the registration is closed. */
    public Registration add(String pluginId, Protocol protocol) {
        var run = new Run(name(pluginId), protocol);
        running.add(run);
        return () -> running.remove(run);
    }

    /** What answers call the protocol of a plugin. */
    static String name(String pluginId) {
        return pluginId.startsWith(PREFIX) ? pluginId.substring(PREFIX.length()) : pluginId;
    }

    /** Those that have an ability, by name; during an upgrade the newer of two runs. */
    public <T> Map<String, T> with(Class<T> ability) {
        Map<String, T> able = new TreeMap<>();
        for (Run run : running) {
            if (ability.isInstance(run.protocol)) {
                able.put(run.name, ability.cast(run.protocol));
            }
        }
        return able;
    }
}
