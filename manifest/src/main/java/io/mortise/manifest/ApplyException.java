// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import io.mortise.manifest.client.ApiException;

import java.util.List;

/**
 * Thrown if an apply stops before its end. A new plan of the same manifest has the remaining
 * changes.
 */
public final class ApplyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<Change> applied;
    private final boolean temporary;

    ApplyException(ApiException cause, List<Change> applied) {
        super(cause.getMessage(), cause);
        this.applied = List.copyOf(applied);
        this.temporary = cause.isTemporary();
    }

    /** Returns the changes that the broker has confirmed. It may have made a few more. */
    public List<Change> applied() {
        return applied;
    }

    /** See {@link ApiException#isTemporary}. */
    public boolean isTemporary() {
        return temporary;
    }
}
