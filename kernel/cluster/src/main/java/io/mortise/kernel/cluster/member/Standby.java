// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import java.util.Locale;

/** The readiness of a passive node to take over without replaying the state logs. */
public enum Standby {
    /** The node is loading the sessions, queues and retained messages. */
    LOADING,
    /** The node has loaded them, and follows their changes. */
    WARM,
    /** The node cannot follow them, or has not loaded them in time. */
    COLD;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
