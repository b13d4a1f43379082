// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

/**
 * The action that a caller can take after a refusal. No constants will be added, because plugins
 * compiled against earlier versions switch over this enum.
 */
public enum Remedy {
    /** The request is invalid and will be refused again unless it is changed. */
    FIX_REQUEST,
    /** The same request may succeed later. */
    RETRY_LATER,
    /** Another node or another connection now owns the resource. */
    GO_ELSEWHERE,
    /** An operator must correct the problem. */
    CALL_OPERATOR
}
