// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.Locale;

/** A permission beyond those of a plugin's kind, which the plugin requests in its descriptor. */
public enum Capability {
    /** Read and change users and rules, for clients that administer them. */
    ACCESS_CONTROL;

    /** Returns the name used in descriptors. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
