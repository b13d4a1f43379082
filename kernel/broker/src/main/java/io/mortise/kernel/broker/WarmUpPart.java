// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

/** The part that a broker has in the warm-up of a passive member. */
public enum WarmUpPart {
    NONE,
    /** Runs a scratch broker while it is a passive member. */
    MEMBER,
    SCRATCH
}
