// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

/**
 * The stored state of one feature, which {@link OlderDataTest} has one release write and a later
 * build read.
 *
 * <p>A fixture is never made again. The checks must therefore go on accepting what released
 * versions wrote, at any age of the fixture; new content belongs in a new class.
 */
interface KeptFeature {
    /** Writes state in the broker's first run, which ends with a clean shutdown. */
    default void fill() throws Exception {}

    /** Writes state in the broker's second run, which ends with SIGKILL. */
    default void fillMore() throws Exception {}

    /** Checks the state when a later build first opens it. May consume and add messages. */
    void check() throws Exception;

    /** Checks the state after the later build has been restarted. */
    void checkAgain() throws Exception;
}
