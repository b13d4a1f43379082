// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.jspecify.annotations.Nullable;

/**
 * The provenance of a plugin.
 *
 * @param shipped true if it is shipped with the broker and therefore trusted
 * @param signer the name of the trusted key that signed it, or null if it is unsigned or shipped
 */
record Origin(boolean shipped, @Nullable String signer) {
    /** A plugin that is shipped with the broker or belongs to the embedding application. */
    static final Origin SHIPPED = new Origin(true, null);

    /** A plugin whose bundle is unavailable. */
    static final Origin UNKNOWN = new Origin(false, null);
}
