// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * The delivery guarantee of a connector, which holds regardless of which component crashes. A minor
 * version may add constants.
 */
public enum Guarantee {
    /** Each record is delivered exactly once. */
    EXACTLY_ONCE,
    /** Each record is delivered, but may be duplicated after a failure. */
    AT_LEAST_ONCE,
    /** No record is duplicated, but a record may be lost after a failure. */
    AT_MOST_ONCE,

    /**
     * A record may be lost or duplicated.
     *
     * @since 1.5
     */
    NONE
}
