// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Records the outcome of the kernel's calls into one run of a plugin. Thread-safe. */
public final class CallFailures implements PluginUse {
    private volatile boolean served;

    /** Kept as text, because an exception would keep the plugin's classes in memory. */
    private volatile @Nullable String defect;

    /** Records a call that has returned. */
    public void returned() {
        if (!served) {
            served = true;
        }
    }

    /**
     * Records an exception that the plugin's contract does not allow. One that wraps an {@link
     * IOException} is ignored, because many libraries report an outage like that.
     */
    public void threw(Throwable unexpected) {
        if (defect == null && !(unexpected.getCause() instanceof IOException)) {
            defect = unexpected.toString();
        }
    }

    @Override
    public boolean hasServed() {
        return served;
    }

    @Override
    public @Nullable String defect() {
        return defect;
    }
}
