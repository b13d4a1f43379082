// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.concurrent.TimeUnit;

/**
 * The timeouts for starting and stopping a plugin, in nanoseconds.
 *
 * @param drain the time for a stopping plugin to close its connections gracefully
 * @param call the timeout for a start, and for a stop in addition to {@code drain}
 * @param storageCall replaces {@code call} for a storage engine, which recovers logs after a crash
 * @param firstUse the time for which an upgrade watches the new version serve
 */
public record LifecycleLimits(long drain, long call, long storageCall, long firstUse) {
    /** The timeouts that a broker uses by default. */
    public static final LifecycleLimits DEFAULT =
            new LifecycleLimits(
                    TimeUnit.SECONDS.toNanos(5),
                    TimeUnit.SECONDS.toNanos(60),
                    TimeUnit.MINUTES.toNanos(10),
                    TimeUnit.SECONDS.toNanos(2));

    /** Returns a copy without drain time, for hosts whose plugins serve no clients. */
    public LifecycleLimits withoutDrain() {
        return new LifecycleLimits(0, call, storageCall, firstUse);
    }

    /**
     * Returns a copy with the storage timeout for all plugins, whose start may wait for recovery.
     */
    public LifecycleLimits withTimeForRecovery() {
        return new LifecycleLimits(drain, storageCall, storageCall, firstUse);
    }

    long call(PluginKind kind) {
        return kind == PluginKind.STORAGE ? storageCall : call;
    }
}
