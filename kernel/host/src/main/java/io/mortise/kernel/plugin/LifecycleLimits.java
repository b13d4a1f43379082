// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.concurrent.TimeUnit;

/**
 * How long the host waits for a plugin before it goes on without it, in nanoseconds.
 *
 * @param drain how long a stopping plugin may take to say goodbye
 * @param call how long its start may take, and its stop beyond {@code drain}
 * @param storageCall the same for a storage engine, which reads its logs back after a crash
 */
public record LifecycleLimits(long drain, long call, long storageCall) {
    /** What a broker has. */
    public static final LifecycleLimits DEFAULT =
            new LifecycleLimits(
                    TimeUnit.SECONDS.toNanos(5),
                    TimeUnit.SECONDS.toNanos(60),
                    TimeUnit.MINUTES.toNanos(10));

    /** Without a goodbye: for hosts whose plugins serve nobody. */
    public LifecycleLimits withoutDrain() {
        return new LifecycleLimits(0, call, storageCall);
    }

    /** For plugins that wait for the broker's recovery while they start. */
    public LifecycleLimits withTimeForRecovery() {
        return new LifecycleLimits(drain, storageCall, storageCall);
    }

    long call(PluginKind kind) {
        return kind == PluginKind.STORAGE ? storageCall : call;
    }
}
