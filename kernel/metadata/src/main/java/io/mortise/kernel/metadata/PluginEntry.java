// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

/**
 * The desired state of a plugin in the cluster. A plugin without an entry runs as shipped with the
 * broker.
 *
 * @param kind the kind as written in the descriptor
 * @param version the bundle's version, or empty for the version shipped with the broker
 * @param hash the bundle's hash, as {@code sha256:} and 64 hexadecimal digits, or empty for the
 *     shipped bundle
 * @param pinned true if the bundle was installed from a file, so that no later release of the
 *     broker replaces it; false in all entries written before 0.6.0
 */
public record PluginEntry(
        String id, String kind, String version, String hash, DesiredState wanted, boolean pinned) {
    /** The desired state. */
    public enum DesiredState {
        ACTIVE,
        /** Installed, but stopped by an operator. */
        STOPPED,
        /** Uninstalled: the plugin must not run, although it is shipped with the broker. */
        REMOVED
    }

    /** Returns an entry for the bundle that is shipped with the broker. */
    public static PluginEntry shipped(String id, String kind, DesiredState wanted) {
        return new PluginEntry(id, kind, "", "", wanted, false);
    }

    /** Returns true if this entry is equivalent to having no entry. */
    public boolean isDefault() {
        return hash.isEmpty() && wanted == DesiredState.ACTIVE;
    }

    public PluginEntry withWanted(DesiredState other) {
        return new PluginEntry(id, kind, version, hash, other, pinned);
    }
}
