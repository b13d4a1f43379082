// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import org.jspecify.annotations.Nullable;

/** Reports how one run of a plugin has served its callers. Thread-safe. */
public interface PluginUse {
    /** Returns true if the run has served a caller. */
    boolean hasServed();

    /** Returns the error in its own code with which the run fails its callers, or null. */
    @Nullable String defect();
}
