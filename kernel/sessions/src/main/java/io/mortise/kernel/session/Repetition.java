// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

/** The active nodes to which a broker node repeats a request that may have taken effect. */
enum Repetition {
    /** The request fails. */
    NEVER,

    /** Only the same active node gets it again, because it recognizes the request's number. */
    IF_RECOGNIZED,

    /** Any active node gets it again. */
    ALWAYS;

    boolean allows(boolean sameActiveNode) {
        return this == ALWAYS || (this == IF_RECOGNIZED && sameActiveNode);
    }
}
