// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

/**
 * The rule for times that are given as numbers. A number in too coarse a unit, such as seconds in
 * place of milliseconds, gives a time in January 1970, so a time before 1973 is not plausible.
 */
final class EpochNumbers {
    /** The start of the year 1973. */
    static final long MIN_SECONDS = 94_694_400;

    private EpochNumbers() {}
}
