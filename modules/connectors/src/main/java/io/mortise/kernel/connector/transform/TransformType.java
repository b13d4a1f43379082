// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.util.List;

/**
 * A type of transform or predicate.
 *
 * @param sided true if it has key and value variants, which the type name selects
 * @param making the factory, which throws IllegalArgumentException if the settings are inconsistent
 */
record TransformType<T>(boolean sided, List<Setting> settings, Making<T> making) {
    /** A factory for a transform or predicate. */
    interface Making<T> {
        T make(Side side, Settings settings);
    }
}
