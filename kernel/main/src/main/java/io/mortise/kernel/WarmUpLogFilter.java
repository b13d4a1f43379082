// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import io.mortise.kernel.plugin.WarmUpLoader;

import java.util.logging.Filter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Keeps the records of a scratch broker out of the log, where they would read as the member's own.
 * They are kept if the warm-up's logger is at the level FINE.
 */
final class WarmUpLogFilter {
    private static final String WARM_UP_LOGGER = "io.mortise.kernel.role.WarmUp";

    private WarmUpLogFilter() {}

    /** Adds the filter to those of the root logger's handlers. */
    static void install() {
        if (Logger.getLogger(WARM_UP_LOGGER).isLoggable(Level.FINE)) {
            return;
        }
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            Filter configured = handler.getFilter();
            handler.setFilter(
                    event ->
                            !WarmUpLoader.marksCurrentThread()
                                    && (configured == null || configured.isLoggable(event)));
        }
    }
}
