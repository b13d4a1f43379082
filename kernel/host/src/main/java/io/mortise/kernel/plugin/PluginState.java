// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

/** The lifecycle state of a plugin. */
public enum PluginState {
    /** The bundle is installed but has not been started yet. */
    INSTALLED,
    ACTIVE,
    /** Stopped by an operator, which persists across restarts, or optional and not configured. */
    STOPPED,
    /** The plugin could not be started. Its status gives the reason. */
    FAILED
}
