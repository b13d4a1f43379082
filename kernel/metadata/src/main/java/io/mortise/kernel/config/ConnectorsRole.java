// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.config;

/** Whether a broker node has the role {@code connectors}. */
public enum ConnectorsRole {
    NONE,

    /** The node also serves clients. */
    SHARED,

    /** The node has no other role. */
    DEDICATED
}
