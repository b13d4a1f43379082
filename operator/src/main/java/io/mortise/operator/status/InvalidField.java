// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.status;

/** A resource asks for something impossible. The message begins with the field at fault. */
public final class InvalidField extends RuntimeException {
    /**
     * Creates the refusal.
     *
     * @param field its path, such as {@code spec.cluster.port}
     * @param problem what is wrong, and what the user can do
     */
    public InvalidField(String field, String problem) {
        super(field + ": " + problem, null, false, false);
    }
}
