// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.jspecify.annotations.Nullable;

/**
 * How an installed plugin relates to the plugin of the same id that is shipped with the broker.
 *
 * @param pinned true if it was installed from a file, and keeps its version when the broker is
 *     upgraded
 * @param available the shipped version if that is newer, otherwise null
 * @param replaced the installed version in whose place the shipped one runs, otherwise null
 */
public record PluginVersions(
        boolean pinned, @Nullable String available, @Nullable String replaced) {}
