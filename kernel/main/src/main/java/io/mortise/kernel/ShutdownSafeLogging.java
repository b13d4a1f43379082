// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.logging.LogManager;

/**
 * A log manager that keeps the handlers open while the broker stops, and gives them the chosen
 * {@link LogFormat}. The JDK's manager closes them as soon as the JVM begins to shut down, which
 * would lose errors logged during the shutdown.
 *
 * <p>The kernel, the plugins and their libraries log through slf4j, which forwards everything to
 * {@code java.util.logging}. Logback or Log4j 2 would add jars and classes to every start. An
 * application that embeds a broker supplies its own slf4j provider.
 */
public final class ShutdownSafeLogging extends LogManager {
    /**
     * Ratis warns several times a second while a peer is down or the leader changes, which the
     * cluster reports once. The default is here, so that it also applies with the
     * logging.properties of an earlier release.
     */
    private static final Set<String> QUIET_LEVELS =
            Set.of(
                    "org.apache.ratis.grpc.server.level",
                    "org.apache.ratis.server.RaftServer$Division.level");

    private static volatile boolean ended;

    /** Closes the handlers. Called after the last line has been logged. */
    static void end() {
        ended = true;
        getLogManager().reset();
    }

    @Override
    public @Nullable String getProperty(String name) {
        String configured = super.getProperty(name);
        return configured == null && QUIET_LEVELS.contains(name)
                ? "SEVERE"
                : LogFormat.setting(name, configured);
    }

    @Override
    public void reset() {
        if (ended) {
            super.reset();
        }
    }
}
