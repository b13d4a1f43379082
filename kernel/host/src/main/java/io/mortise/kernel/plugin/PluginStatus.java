// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * The status of a plugin, as shown to operators.
 *
 * @param capabilities its permissions beyond those of its kind
 * @param bundle its file name, or {@code class path}
 * @param shipped true if it is shipped with the broker
 * @param signer the name of the trusted key that signed it, or null if it is unsigned or shipped
 * @param reason why it failed, with the remedy, or why it was not started; otherwise null
 * @param note further information, such as a leak or an upgrade that awaits a restart, or null
 */
public record PluginStatus(
        String id,
        PluginKind kind,
        String version,
        PluginState state,
        String licence,
        Set<Capability> capabilities,
        String bundle,
        boolean shipped,
        @Nullable String signer,
        @Nullable String reason,
        @Nullable String note) {}
