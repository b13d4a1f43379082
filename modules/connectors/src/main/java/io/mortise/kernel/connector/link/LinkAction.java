// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

/** A command that a {@link LinkFinding} can stop. */
public enum LinkAction {
    SYNC,
    PROMOTE,
    /** The copying back that a promotion with {@code reverse} starts. */
    REVERSE,
    REVERT,
    DELETE
}
