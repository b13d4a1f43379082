// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

/**
 * An incompatible change.
 *
 * @param subject the command, setting, route, metric or SPI member that has changed
 */
record Break(String subject, String change) {
    @Override
    public String toString() {
        return subject + ": " + change;
    }
}
