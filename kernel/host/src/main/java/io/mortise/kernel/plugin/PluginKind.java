// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.Locale;

/** The kind of a plugin. Kinds are started in the order of these constants. */
public enum PluginKind {
    STORAGE,
    /** An object store, or the format of logs in it. */
    REMOTE,
    AUTH,
    TRACING,
    CONNECTOR,
    PROTOCOL,
    ADMIN;

    /** Returns the name used in descriptors. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
