// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

/**
 * An incompatible change.
 *
 * @param subject the name by which {@link Corrections} refers to it
 */
record Break(String subject, String change) {
    @Override
    public String toString() {
        return subject + ": " + change;
    }
}
