// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/**
 * Jars that are not bundles, and that an optional service distributes in the same way. They are
 * named by the 64 digits of their SHA-256, without the prefix of a bundle's hash. The methods may
 * block.
 */
public interface SharedJars {
    /** Returns a jar that another node asks for, or null. Must not wait for {@link #stage}. */
    @Nullable BundleFile find(String sha256);

    /** Fetches the jars that the active node is about to install. */
    void stage(List<String> jars) throws IOException;

    /** Fetches and deletes jars until this node has those that the metadata names. */
    void follow();
}
