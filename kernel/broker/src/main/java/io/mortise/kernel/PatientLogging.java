// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import org.jspecify.annotations.Nullable;

import java.util.logging.LogManager;

/**
 * Keeps the handlers while the broker stops. The JDK's own manager closes them as soon as the
 * process begins to end, and what goes wrong then would be lost. Gives them the {@link LogFormat}
 * that was chosen.
 *
 * <p>Kernel, plugins and their libraries log through slf4j, which hands everything to {@code
 * java.util.logging}. Logback or Log4j 2 would be more jars and classes at every start. A program
 * that embeds a broker brings its own slf4j provider.
 */
public final class PatientLogging extends LogManager {
    private static volatile boolean ended;

    /** The last line is written. */
    static void end() {
        ended = true;
        getLogManager().reset();
    }

    @Override
    public @Nullable String getProperty(String name) {
        return LogFormat.setting(name, super.getProperty(name));
    }

    @Override
    public void reset() {
        if (ended) {
            super.reset();
        }
    }
}
