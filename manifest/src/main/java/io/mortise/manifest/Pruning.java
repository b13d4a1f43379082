// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

/**
 * What an apply may delete.
 *
 * @param prunes true to delete the resources that a manifest omits, if they are within a document's
 *     tenant and prefix, and of a kind for which that document has a section
 * @param deletesData true to allow the loss of messages, by pruning or by a lower retention or
 *     limit
 */
public record Pruning(boolean prunes, boolean deletesData) {
    /** Nothing is deleted. */
    public static final Pruning NONE = new Pruning(false, false);

    /** Returns a copy that keeps the resources that a manifest omits. */
    public Pruning keepingOmitted() {
        return new Pruning(false, deletesData);
    }
}
