// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

/** One step of a connector's transform chain. Called by one thread at a time. */
interface Transform {
    /**
     * Transforms a record in place.
     *
     * @return false if the record is dropped
     * @throws RuntimeException if the record cannot be transformed, with a user-readable message
     */
    boolean apply(TransformedRecord record);
}
