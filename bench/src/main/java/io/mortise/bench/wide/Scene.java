// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

/**
 * A state of a broker, and the operations that are timed in it.
 *
 * @param dimension what the size counts
 * @param size the smaller size, before it is varied by the seed
 */
record Scene(String name, String dimension, int size, Setup setup) {
    interface Setup {
        void build(Stage stage) throws Exception;
    }
}
